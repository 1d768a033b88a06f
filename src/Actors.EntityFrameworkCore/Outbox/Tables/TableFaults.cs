using System.Data.Common;
using Actors.Hosting;

namespace Actors.EntityFrameworkCore;

/// <summary>Tells an operator what to do about a query of the relay that has failed.</summary>
internal static class TableFaults
{
    private const string Unusable = "The table actors_outbox cannot be used, so no messages are delivered. ";

    /// <summary>The SQL states of an unknown table, schema or column, in PostgreSQL and in MySQL.</summary>
    private static readonly string[] MissingStates = ["42P01", "3F000", "42703", "42S02", "42S22"];

    /// <summary>The same for SQLite, SQL Server and Oracle, whose drivers have no SQL state.</summary>
    private static readonly string[] MissingTexts =
        ["no such table", "no such column", "Invalid object name", "Invalid column name", "ORA-00942", "ORA-00904"];

    internal static string Explain(Exception exception) => exception switch
    {
        _ when IsMissing(exception) => $"{Unusable}The table or one of its columns does not exist. Add a migration and apply it.",
        ActorsSetupException => exception.Message,
        ActorsException => "Actors has not answered, so no messages are delivered. The outbox keeps trying.",
        _ => $"{Unusable}The exception has the cause. The outbox keeps trying.",
    };

    private static bool IsMissing(Exception? exception) => exception switch
    {
        null => false,
        DbException { SqlState: { } state } => MissingStates.Contains(state),
        DbException => MissingTexts.Any(text => exception.Message.Contains(text, StringComparison.Ordinal)),
        _ => IsMissing(exception.InnerException),
    };
}
