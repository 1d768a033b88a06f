using Actors.Locks;
using Actors.Records;
using Actors.Sessions;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Sessions;

/// <summary>What hangs on a session is granted to others as soon as its end is told, so that is not told before it is stored.</summary>
public sealed class SessionEndTests
{
    private static readonly TimeSpan Quickly = TimeSpan.FromMilliseconds(500);

    [Fact]
    public async Task With_several_databases_a_session_frees_the_locks_that_it_took_before_a_restart()
    {
        MemoryDatabase[] databases = [new(TimeProvider.System), new(TimeProvider.System)];
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(databases[0]).UseDatabase(databases[1]));
        ISessionGrain Session() => host.Grains.GetGrain<ISessionGrain>(GrainIds.Of(GrainTypes.Session, "s"));
        await Session().OpenAsync(new OpenSession { Owner = "me", Ttl = TimeSpan.FromHours(1) }, Cancel);
        var request = new AcquireLock { RequestId = "r", Owner = "me", Session = "s" };
        await host.Client.Locks.AcquireLeaseAsync("report", request, TimeSpan.Zero, Cancel);

        await host.RestartAsync();
        await Session().EndAsync(new EndSession(), Cancel);
        await Eventually.HoldsAsync(
            async () => (await host.Client.Locks.DescribeAsync("report", cancellationToken: Cancel)).Holders.IsEmpty);
    }

    [Fact]
    public async Task Nobody_is_told_of_an_end_that_the_store_has_not_acknowledged()
    {
        var database = new HeldDatabase();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        var session = host.Grains.GetGrain<ISessionGrain>(GrainIds.Of(GrainTypes.Session, "s"));
        var open = Assert.IsType<SessionReply.Open>(
            await session.OpenAsync(new OpenSession { Owner = "me", Ttl = TimeSpan.FromSeconds(60) }, Cancel));
        var watching = session.WatchAsync(new WatchSession(open.Token, TimeSpan.FromMinutes(1)), Cancel);
        database.Hold();
        try
        {
            var ending = session.EndAsync(new EndSession(), Cancel);
            await database.WaitForAskedAsync(1);
            Task[] told = [watching, ending, session.JoinAsync(new JoinSession("lock/a", "1"), Cancel), session.RenewAsync(new RenewSession(), Cancel)];
            await Task.WhenAny([.. told, Task.Delay(Quickly, Cancel)]);
            Assert.DoesNotContain(told, one => one.IsCompleted);
            database.LetGo();
            await Task.WhenAll(told);
            Assert.IsType<SessionReply.Refused>(await watching);
        }
        finally
        {
            database.LetGo();
        }
    }
}
