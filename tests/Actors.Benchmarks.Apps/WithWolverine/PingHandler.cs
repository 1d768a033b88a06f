namespace Actors.Benchmarks.Apps;

public static class PingHandler
{
    public static Task Handle(Ping ping) => JobLoad.ArriveAsync(ping.Id);
}

public sealed record Ping(Guid Id);
