namespace Actors.Benchmarks.Apps;

public static class PingHandler
{
    public static void Handle(Ping ping) => JobLoad.Arrive(ping.Id);
}

public sealed record Ping(Guid Id);
