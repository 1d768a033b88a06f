using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Outbound;

/// <summary>Options of calls that silos make to addresses that users choose. Section <c>Actors:Outbound</c>.</summary>
internal sealed class OutboundOptions
{
    /// <summary>
    /// Host names and addresses that silos may call although they are not public, such as "orders.internal". They may also be called without TLS.
    /// Default: none.
    /// </summary>
    public IReadOnlyList<string> Allow { get; set; } = [];

    /// <summary>
    /// The keys from which the signing keys of webhooks are derived, in base64, at least 32 bytes each. Every request is signed with each of them, so
    /// a new one can be added before an old one is removed. Default: none, and webhooks cannot be created.
    /// </summary>
    public IReadOnlyList<string> SigningKeys { get; set; } = [];

    /// <summary>
    /// The HTTP proxy for all calls, such as "http://user:password@proxy.internal:3128". It must allow CONNECT. It gets the names of the
    /// hosts in <see cref="Allow"/>, and for all others a public address that the silo has resolved. Default: none.
    /// </summary>
    public string? Proxy { get; set; }

    /// <summary>Host names and addresses that are called without the <see cref="Proxy"/>. Default: none.</summary>
    public IReadOnlyList<string> ProxyBypass { get; set; } = [];
}

internal sealed class OutboundOptionsValidator : IValidateOptions<OutboundOptions>
{
    private const int KeyBytesMin = 32;

    public ValidateOptionsResult Validate(string? name, OutboundOptions options)
    {
        var check = new SettingsCheck("Actors:Outbound");
        RequireHosts(check, nameof(options.Allow), options.Allow);
        RequireHosts(check, nameof(options.ProxyBypass), options.ProxyBypass);
        for (var i = 0; i < options.SigningKeys.Count; i++)
        {
            // The value is a secret.
            check.Require($"SigningKeys:{i}", "***", IsKey(options.SigningKeys[i]), $"Use at least {KeyBytesMin} bytes in base64. Create them with 'openssl rand -base64 32'.");
        }

        // The address can contain a password.
        var isProxyValid = string.IsNullOrEmpty(options.Proxy) || IsProxy(options.Proxy);
        check.Require(nameof(options.Proxy), "***", isProxyValid, "Use an address such as 'http://proxy.internal:3128', without a path.");
        return check.Result();
    }

    internal static void RequireHosts(SettingsCheck check, string key, IReadOnlyList<string> hosts)
    {
        for (var i = 0; i < hosts.Count; i++)
        {
            var isHost = Uri.CheckHostName(hosts[i]) != UriHostNameType.Unknown;
            check.Require($"{key}:{i}", hosts[i], isHost, "Use a host name or an IP address, without a port.");
        }
    }

    private static bool IsProxy(string text)
        => Uri.TryCreate(text, UriKind.Absolute, out var address) && address is { Scheme: "http" or "https", PathAndQuery: "/" };

    private static bool IsKey(string text)
    {
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length) && length >= KeyBytesMin;
    }
}
