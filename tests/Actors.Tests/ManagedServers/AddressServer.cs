using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Actors.Tests.Support;

namespace Actors.Tests.ManagedServers;

/// <summary>A server with a Unix socket, IPv6, TLS, and a role for each way to sign in. The clients' files are in its folder.</summary>
public sealed class AddressServer : IAsyncLifetime
{
    private const string Rules = """
        hostssl all test all cert
        host all secret all scram-sha-256
        host all kerberos all gss
        host all postgres all trust
        local all postgres trust
        """;

    private PostgresServer? _server;
    private int _databases;

    internal string Folder { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        if (!OperatingSystem.IsLinux()) return;
        _server = await PostgresServer.TryStartAsync(Cancel);
        if (_server is null) return;
        var data = await _server.ScalarAsync("postgres", "show data_directory", Cancel);
        await _server.ExecuteAsync(
            @"create user test superuser; create user kerberos superuser; create user secret superuser password 'a:b\c'", Cancel);
        await _server.StopAsync(Cancel);

        Folder = Path.GetDirectoryName(data)!;
        await WriteFilesAsync();
        _server.Arguments =
        [
            "--listen_addresses=127.0.0.1,::1", $"--unix_socket_directories={Folder}", $"--hba_file={Folder}/rules", "--ssl=on",
            $"--ssl_cert_file={Folder}/server.crt", $"--ssl_key_file={Folder}/server.key", $"--ssl_ca_file={Folder}/ca.crt",
        ];
        await _server.StartAsync(Cancel);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    /// <summary>Creates a database, and returns the address with FOLDER, PORT and NAME replaced.</summary>
    internal async Task<string> CreateAsync(string address)
    {
        Requires.Linux("chown");
        Assert.SkipWhen(_server is null, ServerBinaries.PostgresMissing);
        var name = $"address{Interlocked.Increment(ref _databases)}";
        await _server.CreateDatabaseAsync(name, Cancel);
        return address.Replace("PORT", $"{_server.Port}").Replace("NAME", name).Replace("FOLDER", Folder);
    }

    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    private async Task WriteFilesAsync()
    {
        using var authority = new TestAuthority("private");
        var (server, client) = (authority.Issue("spiffe://db"), authority.Issue("spiffe://client"));
        using var key = ECDsa.Create();
        key.ImportFromPem(client.Key);
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1);
        X509Certificate2Collection chain = [];
        chain.ImportFromPem(client.Certificate);
        using var leaf = chain[0].CopyWithPrivateKey(key);
        using var root = X509Certificate2.CreateFromPem(authority.Pem);

        Write("rules", Rules);
        Write("ca.crt", authority.Pem);
        Write("server.crt", server.Certificate);
        Write("server.key", server.Key, UnixFileMode.UserRead);
        Write("client.crt", client.Certificate);
        Write("client.key", client.Key);
        Write("locked.key", key.ExportEncryptedPkcs8PrivateKeyPem("open", encryption));
        Write("pgpass", "# A comment\nother:*:*:secret:wrong\n*:1:*:secret:wrong\n127.0.0.1:*:*:secret:a\\:b\\\\c\n*:*:*:*:wrong\n");
        File.WriteAllBytes($"{Folder}/ca.pfx", root.Export(X509ContentType.Pkcs12));

        // In the order of OpenSSL, in which Npgsql would take the authority for the client.
        File.WriteAllBytes($"{Folder}/client.pfx", new X509Certificate2Collection { chain[1], leaf }.ExportPkcs12(encryption, "open"));

        using var chown = Process.Start("chown", ["-R", $"--reference={Folder}", Folder]);
        await chown.WaitForExitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        // Kubernetes mounts secrets with 0440.
        void Write(string name, string text, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.GroupRead)
        {
            File.WriteAllText($"{Folder}/{name}", text);
            File.SetUnixFileMode($"{Folder}/{name}", mode);
        }
    }
}
