using System.Globalization;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Numbers the parameters of a statement that is made of parts.</summary>
internal sealed class SqlParameters
{
    private readonly NpgsqlBatchCommand _command = new();

    /// <summary>Creates a statement from a text that adds its parameters.</summary>
    internal static NpgsqlBatchCommand Command(Func<SqlParameters, string> text)
    {
        var parameters = new SqlParameters();
        parameters._command.CommandText = text(parameters);
        return parameters._command;
    }

    /// <summary>Returns the placeholder, such as "$3".</summary>
    internal string Add(NpgsqlParameter parameter)
    {
        _command.Parameters.Add(parameter);
        return string.Create(CultureInfo.InvariantCulture, $"${_command.Parameters.Count}");
    }
}
