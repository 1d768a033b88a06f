using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Subscriptions;
using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary>An application's context.</summary>
internal sealed class Books(DbContextOptions options) : DbContext(options)
{
    internal DbSet<Line> Lines => Set<Line>();

    internal Task WriteAsync(string text)
    {
        Lines.Add(new Line { Text = text });
        return Task.CompletedTask;
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        if (Database.IsNpgsql()) modelBuilder.HasDefaultSchema("My Books");
        modelBuilder.AddActors().Entity<Line>();

        // EF Core sorts the statements of a save by their tables, so this one comes after the outbox.
        modelBuilder.Entity<Tariff>().ToTable("tariffs").ComplexProperty(tariff => tariff.Price);
    }

    protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
        => configurationBuilder.Properties<string>().HaveMaxLength(50);
}

/// <summary>The context of an application whose outbox has no column for metadata.</summary>
internal sealed class ReleasedBooks(DbContextOptions<ReleasedBooks> options) : DbContext(options)
{
    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActorsOutbox();
}

internal sealed class Line
{
    public long Id { get; set; }

    public required string Text { get; set; }
}

internal sealed class Tariff
{
    public required string Id { get; set; }

    public required string Text { get; set; }

    public Price Price { get; set; } = new(Cents: 0);
}

internal sealed record Price(int Cents);

[Entity("journal", Shared = true)]
internal sealed class Journal : Entity<JournalState>, IHandle<Append>, IHandle<SetClosed>, IHandle<Whisper>
{
    public HandlerResult Handle(Append command) => State.IsClosed
        ? Refuse("closed", "The journal is closed.\0")
        : Update(State with { Entries = [.. State.Entries, command.Text] }).Emit(new Appended(command.Text));

    public HandlerResult Handle(Whisper command) => Handle(new Append(command.Text));

    public HandlerResult Handle(SetClosed command) => Update(State with { IsClosed = command.IsClosed });
}

internal sealed record JournalState
{
    public string[] Entries { get; init; } = [];

    public bool IsClosed { get; init; }
}

internal sealed record Append(string Text) : ICommand<Journal>;

internal sealed record Whisper([Secret] string Text) : ICommand<Journal>;

internal sealed record SetClosed(bool IsClosed) : ICommand<Journal>;

internal sealed record Appended(string Text);

internal sealed record Approval(string By);

internal sealed record Claim(string Text) : ISagaInput<Settle>;

[Saga("settle", RetentionDays = 2)]
internal sealed class Settle : SagaDefinition<Claim>
{
    protected override void Build(SagaBuilder<Claim> saga) => saga
        .WaitFor<Approval>("approved", TimeSpan.FromDays(300))
        .Pivot("write", step => step.Do<Books>(async (books, x, cancellationToken) =>
        {
            await books.ExecuteOnceAsync(x.Invocation, () => books.WriteAsync(x.Input.Text), cancellationToken);
            if (x.Input.Text.StartsWith("flaky", StringComparison.Ordinal) && !x.Invocation.IsInDoubt) throw new TimeoutException();
        }));
}

/// <summary>Its step calls a provider, whose first reply is lost, and keeps no receipt.</summary>
[Saga("charge")]
internal sealed class Charge : SagaDefinition<Approval>
{
    protected override void Build(SagaBuilder<Approval> saga) => saga.Compensatable("charge", step => step
        .Do<Books>((_, x, _) => x.Invocation.IsInDoubt ? Answer(x.Id) : throw new TimeoutException())
        .Undo<Books>((books, x, cancel) => books.ExecuteOnceAsync(x.Invocation, () => books.WriteAsync($"refund {x.Id}"), cancel))
        .Retry(new SagaRetry { Attempts = 1 }));

    private static Task Answer(string outcome)
        => outcome == "charged" ? Task.CompletedTask : throw new StepRefusedException(outcome, "No.");
}

internal sealed record Meal(string Name) : ISagaInput<Deliver>;

[Saga("deliver", RetentionDays = 2)]
internal sealed class Deliver : SagaDefinition<Meal>
{
    internal static readonly SagaSignal<Approval> Accepted = new("accepted");

    protected override void Build(SagaBuilder<Meal> saga) => saga
        .WaitFor(Accepted, TimeSpan.FromDays(300))
        .WaitFor<Approval>("delivered", TimeSpan.FromDays(300));
}

[Saga("unregistered")]
internal sealed class Unregistered : SagaDefinition<Approval>
{
    protected override void Build(SagaBuilder<Approval> saga) => saga.Delay("wait", TimeSpan.FromSeconds(1));
}

internal sealed record Memo(string Text);

/// <summary>Writes a line with the text and the tenant.</summary>
internal sealed class WriteMemo(Books books, IDbContextFactory<Books> contexts) : IJob<Memo>
{
    public Task RunAsync(Memo input, JobContext job, CancellationToken cancellationToken)
    {
        if (input.Text == "forgets") return Task.FromResult(books.Enqueue(new Memo("forgotten")));
        if (input.Text == "forgets in its own context") return ForgetAsync();
        if (input.Text == "clears") return ClearAsync(saves: false);
        if (input.Text == "clears and saves") return ClearAsync(saves: true);
        if (input.Text == "chains") return books.ExecuteOnceAsync(job, ChainAsync, cancellationToken);
        if (input.Text == "postpones") return books.ExecuteOnceAsync(job, PostponeAsync, cancellationToken);
        return books.ExecuteOnceAsync(job, () => books.WriteAsync(input.Text + job.Context.GetValueOrDefault("tenant")), cancellationToken);

        Task ChainAsync() => Task.FromResult(books.Enqueue(new Memo("chained")));

        async Task PostponeAsync()
        {
            await books.WriteAsync("begun before a postponement");
            _ = Record.Exception(() => job.TryAgainIn(TimeSpan.FromDays(1)));
        }

        async Task ForgetAsync()
        {
            await using var own = await contexts.CreateDbContextAsync(cancellationToken);
            own.Enqueue(new Memo("forgotten"));
        }

        async Task ClearAsync(bool saves)
        {
            await using var own = await contexts.CreateDbContextAsync(cancellationToken);
            foreach (var context in new[] { books, own })
            {
                context.Enqueue(new Memo("dropped"));
                context.ChangeTracker.Clear();
                if (saves || context == own) await context.SaveChangesAsync(cancellationToken);
            }
        }
    }
}

/// <summary>Copies entries that begin with "copy", and fails once after each commit.</summary>
internal sealed class Copier(Books books) : ISubscriber
{
    public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var text = ((Appended)context.Data).Text;
        var isFirst = false;
        await books.ExecuteOnceAsync(context, WriteAsync, cancellationToken);
        if (isFirst) throw new TimeoutException();

        Task WriteAsync()
        {
            isFirst = true;
            return books.WriteAsync(text);
        }
    }
}
