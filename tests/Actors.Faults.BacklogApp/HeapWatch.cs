using Microsoft.Extensions.Hosting;

namespace Actors.Faults.BacklogApp;

/// <summary>Notes each second how much of the heap the last collection has left in use.</summary>
internal sealed class HeapWatch(Journal journal) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var collection = GC.GetGCMemoryInfo();
            journal.NoteHeap(collection.HeapSizeBytes - collection.FragmentedBytes);
        }
    }
}
