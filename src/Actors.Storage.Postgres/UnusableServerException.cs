using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A server has accepted a connection that cannot be used.</summary>
/// <param name="fault">What is wrong, without a full stop.</param>
/// <param name="advice">What to do.</param>
/// <param name="mayPass">Whether a retry may help.</param>
/// <param name="cause">The driver's error, if there is one.</param>
internal sealed class UnusableServerException(string fault, string advice, bool mayPass, Exception? cause = null)
    : NpgsqlException($"{fault}. {advice}", cause)
{
    internal bool MayPass => mayPass;
}
