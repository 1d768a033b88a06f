namespace Actors.Tests.Support;

/// <summary>
/// Orleans begins each silo with <c>GC.GetTotalMemory(true)</c>, which repeats full collections until one frees less than 5 % of the
/// heap. With this array in the heap, the first one does. That saves a suite with hundreds of hosts a quarter of its time.
/// </summary>
public static class HeapBallast
{
    private const long BytesMax = 2_000_000_000;

    // Never written, so it takes addresses but no memory.
    private static byte[]? Ballast { get; set; }

    public static void Add()
    {
        // Far below the share of the heap at which a node refuses work.
        var bytes = Math.Min(BytesMax, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8);
        Ballast ??= GC.AllocateUninitializedArray<byte>((int)bytes);
    }
}
