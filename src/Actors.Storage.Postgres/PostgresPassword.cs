using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Gives Npgsql the password for each new connection, from a user's callback.</summary>
internal sealed class PostgresPassword(Func<CancellationToken, ValueTask<string>> provider)
{
    /// <summary>Npgsql refuses a provider beside another source of the password.</summary>
    internal static void RemoveFrom(NpgsqlConnectionStringBuilder text)
    {
        text.Password = null;
        text.Passfile = null;
    }

    /// <summary>For connections for commits, which open on threads of their own that may block.</summary>
    internal string Get(NpgsqlConnectionStringBuilder text) => GetAsync(text, CancellationToken.None).AsTask().GetAwaiter().GetResult();

    internal async ValueTask<string> GetAsync(NpgsqlConnectionStringBuilder text, CancellationToken cancellationToken)
    {
        // Npgsql's own timeout does not include the provider. A timeout of 0 is none.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (text.Timeout > 0) limit.CancelAfter(TimeSpan.FromSeconds(text.Timeout));
        try
        {
            return await provider(limit.Token).AsTask().WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var fault = limit.IsCancellationRequested ? $"No result within {text.Timeout} s" : exception.Message.TrimEnd('.');
            throw new UnusableServerException(
                $"The password provider failed: {fault}", "Check that it can get a password or token.", mayPass: true, exception);
        }
    }
}
