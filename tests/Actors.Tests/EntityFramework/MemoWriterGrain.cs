using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

[Alias("Actors.Tests.EntityFramework.IMemoWriterGrain")]
internal interface IMemoWriterGrain : IGrainWithStringKey
{
    [Alias("Write")]
    Task WriteAsync(bool saves);

    [Alias("LeaveToFilter")]
    Task LeaveToFilterAsync();

    [Alias("Stream")]
    IAsyncEnumerable<string> StreamAsync();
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

    public async IAsyncEnumerable<string> StreamAsync()
    {
        await using var books = await contexts.CreateDbContextAsync();
        yield return books.Enqueue(new Memo("from a stream"));
        await Task.Yield();
        await books.SaveChangesAsync();
    }

    public Task LeaveToFilterAsync() => Task.FromResult(SavingFilter.Books.Enqueue(new Memo("from a filter")));
}

/// <summary>A unit of work around a call.</summary>
internal sealed class SavingFilter(IDbContextFactory<Books> contexts) : IIncomingGrainCallFilter
{
    private static readonly AsyncLocal<Books> Current = new();

    internal static Books Books => Current.Value!;

    public Task Invoke(IIncomingGrainCallContext context)
        => context.MethodName == nameof(IMemoWriterGrain.LeaveToFilterAsync) ? SaveAfterAsync(context) : context.Invoke();

    private async Task SaveAfterAsync(IIncomingGrainCallContext context)
    {
        await using var books = await contexts.CreateDbContextAsync();
        Current.Value = books;
        await context.Invoke();
        await books.SaveChangesAsync();
    }
}
