using System.Net;
using Actors.Hosting;
using Actors.Security;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Actors.Clustering;

/// <summary>Where other silos and front ends connect to a silo. Section <c>Actors:Silo</c>.</summary>
internal sealed class SiloEndpointOptions
{
    /// <summary>The IP address that other silos and front ends connect to. Default: 127.0.0.1.</summary>
    public string Address { get; set; } = "127.0.0.1";

    /// <summary>
    /// The IP address that the silo listens on, if it is a different one, such as 0.0.0.0 in a container.
    /// Default: the same as <see cref="Address"/>.
    /// </summary>
    public string? ListenAddress { get; set; }

    /// <summary>The port for other silos. Default: 11111, or a free one when embedded.</summary>
    public int? Port { get; set; }

    /// <summary>The port for front ends. Default: 30000, or a free one when embedded.</summary>
    public int? GatewayPort { get; set; }

    /// <summary>
    /// Whether the silo can listen on addresses other than loopback without TLS (<see cref="ClusterTlsOptions"/>). Anyone who can connect to it can
    /// then read and change everything. Set this only in a private network. Default: false.
    /// </summary>
    public bool AllowPlain { get; set; }

    /// <summary>Returns null for text that is no port. The validator refuses it.</summary>
    internal static int? ReadPort(string? word) => SettingsText.ReadWhole(word) is >= 1 and <= 65535 and var port ? (int)port : null;

    internal IPEndPoint Advertised(int port) => new(IPAddress.Parse(Address), port);

    internal IPEndPoint Listening(int port) => new(IPAddress.Parse(ListenAddress ?? Address), port);
}

internal sealed class SiloEndpointOptionsValidator(IConfiguration configuration, IOptions<ClusterTlsOptions> tls) : IValidateOptions<SiloEndpointOptions>
{
    public ValidateOptionsResult Validate(string? name, SiloEndpointOptions options)
    {
        var (port, gateway) = (Word(nameof(options.Port)), Word(nameof(options.GatewayPort)));
        var allowed = Word(nameof(options.AllowPlain));
        return new SettingsCheck("Actors:Silo")
            .Require(
                nameof(options.Address),
                options.Address,
                IPAddress.TryParse(options.Address, out var address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any),
                "Use the IP address at which other silos and front ends reach this one. To listen on all addresses, set Actors:Silo:ListenAddress to 0.0.0.0.")
            .Require(
                nameof(options.ListenAddress),
                options.ListenAddress,
                options.ListenAddress is null || IPAddress.TryParse(options.ListenAddress, out _),
                "Use an IP address of this machine, or 0.0.0.0 for all.")
            .Require(
                options.ListenAddress is null ? nameof(options.Address) : nameof(options.ListenAddress),
                options.ListenAddress ?? options.Address,
                options.AllowPlain || IsEncrypted() || !IPAddress.TryParse(options.ListenAddress ?? options.Address, out var listening) || IPAddress.IsLoopback(listening),
                "Anyone who can connect to a silo without TLS can read and change everything. Set Actors:Security:Tls:CertificateFile "
                + "(Actors__Security__Tls__CertificateFile), KeyFile and AuthoritiesFile. Or put the silos in a private network, and set "
                + "Actors:Silo:AllowPlain (Actors__Silo__AllowPlain) to true.")
            .Require(nameof(options.AllowPlain), allowed, allowed is null || bool.TryParse(allowed, out _), "Use true or false.")
            .Require(nameof(options.Port), port, IsPort(port), "Use a port from 1 to 65535.")
            .Require(nameof(options.GatewayPort), gateway, IsPort(gateway), "Use a port from 1 to 65535.")
            .Require(
                nameof(options.GatewayPort), gateway, options.GatewayPort is null || options.GatewayPort != options.Port, "Use a different port than Actors:Silo:Port.")
            .Result();
    }

    private bool IsEncrypted()
    {
        try
        {
            return tls.Value is { IsOn: true, Mode: TlsMode.Require };
        }
        catch (OptionsValidationException)
        {
            // They have a message of their own.
            return true;
        }
    }

    // The original text, because a value that is not a number is not bound.
    private string? Word(string key) => configuration[$"Actors:Silo:{key}"];

    private static bool IsPort(string? word) => word is null || SiloEndpointOptions.ReadPort(word) is not null;
}
