using Actors.Tests.Support;

namespace Actors.Faults;

/// <summary>A running cluster gets TLS by rolling restarts, and then another authority without a restart, while callers use it.</summary>
public sealed class TlsTests
{
    private const int Callers = 8;

    /// <summary>Files are read every second, and the list of gateways every two.</summary>
    private static readonly TimeSpan Noticed = TimeSpan.FromSeconds(3);

    [Fact]
    [Seconds(70)]
    public async Task No_request_fails_while_a_cluster_is_encrypted_and_its_authority_is_replaced()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
        };
        var folder = Directory.CreateTempSubdirectory("tls-");
        using var first = new TestAuthority("first");
        using var second = new TestAuthority("second");
        var (silo, web) = (new TlsFiles(folder.FullName, "silo"), new TlsFiles(folder.FullName, "web"));
        Write(first, first.Pem);
        var silos = await Task.WhenAll(NodeProcess.StartSiloAsync(settings, Cancel), NodeProcess.StartSiloAsync(settings, Cancel));
        await using var one = silos[0];
        await using var other = silos[1];
        await using var plain = await NodeProcess.StartWebAsync(settings, Cancel);
        await using var encrypted = NodeProcess.Web(settings.Concat(web.Settings).ToDictionary());

        var (front, isOver) = (plain, false);
        var load = Task.WhenAll(Enumerable.Range(0, Callers).Select(AddAsync));
        await RestartAsync("Accept");
        await RestartAsync("Prefer");
        await encrypted.StartAsync(Cancel);
        front = encrypted;
        await RestartAsync("Require");

        // Trust both, replace the certificates, and drop the first authority with all its connections.
        Write(first, first.Pem + second.Pem);
        await Task.Delay(Noticed, Cancel);
        Write(second, first.Pem + second.Pem);
        await Task.Delay(Noticed, Cancel);
        Write(second, second.Pem);
        await Task.Delay(Noticed, Cancel);

        isOver = true;
        var added = await load;
        for (var i = 0; i < Callers; i++)
        {
            Assert.Equal(added[i], (await encrypted.Http.OkAsync(HttpMethod.Post, $"/v1/entities/counter/{i}/commands/get", new { })).Number("value"));
        }

        folder.Delete(recursive: true);

        // Each request is sent once. With a key, the front end may repeat it if a connection is cut.
        async Task<long> AddAsync(int caller)
        {
            var count = 0L;
            for (; !Volatile.Read(ref isOver); count++)
            {
                await front.Http.OkAsync(HttpMethod.Post, $"/v1/entities/counter/{caller}/commands/add", new { amount = 1 }, ("Idempotency-Key", $"{caller}-{count}"));
                await Task.Delay(5, Cancel);
            }

            return count;
        }

        async Task RestartAsync(string mode)
        {
            foreach (var node in silos)
            {
                Assert.Equal(0, await node.StopAsync(Cancel));
                foreach (var (key, value) in silo.Settings) node.Set(key, value);
                node.Set("Actors:Security:Tls:Mode", mode);
                await node.StartAsync(Cancel);

                // Until front ends know the silo's new gateway, as a rollout does.
                await Task.Delay(Noticed, Cancel);
                Assert.False(load.IsFaulted, $"{load.Exception}");
            }
        }

        void Write(TestAuthority authority, string trusted)
        {
            silo.Write(authority.Issue("spiffe://actors/silo"), trusted);
            web.Write(authority.Issue("spiffe://actors/web"), trusted);
        }
    }
}
