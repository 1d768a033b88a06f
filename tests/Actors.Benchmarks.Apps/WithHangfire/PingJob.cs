namespace Actors.Benchmarks.Apps;

public static class PingJob
{
    public static void Run(Guid id) => JobLoad.ArriveAsync(id).GetAwaiter().GetResult();
}
