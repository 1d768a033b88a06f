using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Orleans.Clustering.Redis;
using StackExchange.Redis;

namespace Actors.Clustering;

/// <summary>Explains errors of Redis that a retry cannot fix.</summary>
internal static class RedisFaults
{
    /// <summary>Returns a message for the user, or null if a retry may succeed.</summary>
    internal static string? Explain(Exception exception, string place)
    {
        // First, because the client reports this as a failure to authenticate, like a wrong password.
        if (FindTlsFault(exception) is { } tls)
        {
            return $"Redis at {place} failed the TLS handshake: {tls.Message.TrimEnd('.')}. If its certificate is not trusted, add its "
                + "authority to this machine's certificates. On Linux, you can also name its file in SSL_CERT_FILE. "
                + "If the certificate has another name, add sslHost=NAME to ConnectionStrings:actors_redis.";
        }

        for (var inner = exception; inner is not null; inner = inner.InnerException)
        {
            if (IsFailedLogin(inner) || IsRefusal(inner.Message))
            {
                return $"Redis at {place} rejected the user name or the password. Correct them in ConnectionStrings:actors_redis (ConnectionStrings__actors_redis), "
                    + "such as 127.0.0.1:6379,user=actors,password=secret.";
            }

            if (IsUnknownDatabase(inner.Message))
            {
                return $"Redis at {place} has no database with that number. Correct or remove the number in "
                    + "ConnectionStrings:actors_redis (ConnectionStrings__actors_redis). By default, Redis has the databases 0 to 15.";
            }
        }

        return null;
    }

    /// <summary>Whether the server is loading its data, runs a script, fails over, or has no free connection.</summary>
    internal static bool IsBusy(Exception exception)
    {
        var hasBusyCode = exception.Message.Split(' ')[0] is "LOADING" or "BUSY" or "MASTERDOWN" or "CLUSTERDOWN" or "TRYAGAIN";
        return hasBusyCode || exception.Message.Contains("max number of clients", StringComparison.Ordinal);
    }

    /// <summary>Whether the membership table does not exist. Only the message of Orleans' provider says so.</summary>
    internal static bool IsMissing(Exception exception)
        => exception is RedisClusteringException && exception.Message.Contains("version is missing", StringComparison.Ordinal);

    /// <summary>An address as host:port.</summary>
    internal static string Text(EndPoint endpoint) => endpoint is DnsEndPoint name ? $"{name.Host}:{name.Port}" : $"{endpoint}";

    // The client reports the same failure if the connection breaks in the TLS handshake, as behind a proxy whose server is down.
    private static bool IsFailedLogin(Exception exception)
    {
        if (exception is not RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure }) return false;
        var cause = exception.GetBaseException();
        return cause is not (IOException or SocketException or OperationCanceledException) && !IsBusy(cause);
    }

    private static AuthenticationException? FindTlsFault(Exception? exception)
        => exception is null ? null : exception as AuthenticationException ?? FindTlsFault(exception.InnerException);

    // The client refuses the number itself if it may read the server's configuration.
    private static bool IsUnknownDatabase(string message)
        => message.Contains("database does not exist on the server", StringComparison.Ordinal)
            || message.Contains("Multiple databases are not supported", StringComparison.Ordinal)
            || message.Contains("DB index is out of range", StringComparison.Ordinal)
            || message.Contains("SELECT is not allowed in cluster mode", StringComparison.Ordinal);

    private static bool IsRefusal(string message)
        => message.Contains("WRONGPASS", StringComparison.Ordinal) || message.Contains("NOAUTH", StringComparison.Ordinal);
}
