using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

[Alias("Actors.Tests.EntityFramework.IMemoWriterGrain")]
internal interface IMemoWriterGrain : IGrainWithStringKey
{
    [Alias("Write")]
    Task WriteAsync(bool saves);
}

/// <summary>A grain of the application that uses the outbox.</summary>
internal sealed class MemoWriterGrain(IDbContextFactory<Books> contexts) : Grain, IMemoWriterGrain
{
    public async Task WriteAsync(bool saves)
    {
        await using var books = await contexts.CreateDbContextAsync();
        books.Enqueue(new Memo("from a grain"));
        if (saves) await books.SaveChangesAsync();
    }
}
