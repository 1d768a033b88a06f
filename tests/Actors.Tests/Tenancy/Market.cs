using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Subscriptions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Tenancy;

/// <summary>An application with tenants. Each of its effects is a token, which begins with the name of its tenant.</summary>
internal sealed class Market
{
    internal const string TenantHeader = "Market-Tenant";

    /// <summary>The header's value for a caller whose tenant is not resolved.</summary>
    internal const string Visitor = "-";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("actors-market-");

    internal Market()
    {
        using var db = new MarketDb(new DbContextOptionsBuilder<MarketDb>().UseSqlite(ConnectionString).Options);
        db.Database.EnsureCreated();
    }

    /// <summary>The tokens whose sender has learned that their id belongs to another tenant.</summary>
    internal ConcurrentDictionary<string, bool> Refused { get; } = [];

    internal ConcurrentQueue<ChoreRun> Chores { get; } = [];

    /// <summary>Whose records each chore could reach.</summary>
    internal ConcurrentQueue<string?> Callers { get; } = [];

    private string ConnectionString => $"Data Source={Path.Combine(_folder.FullName, "market.db")};Pooling=False";

    internal void CleanUp() => _folder.Delete(recursive: true);

    internal void AddTo(ActorsBuilder actors)
    {
        actors.AddEntity<Purse>().AddEntity<Noticeboard>().AddSaga<TopUp>().AddSaga<Appeal>().AddSaga<Petition>().AddJob<DoChore>();
        actors.Services.AddSingleton(this).AddActorsFilter<Proceed>().AddSingleton<IStartupFilter, Middleware>();
        actors.Services.AddDbContextFactory<MarketDb>(options => options.UseSqlite(ConnectionString)).AddActorsOutbox<MarketDb>();
        actors.Services.AddSubscriber<Crier>("crier", options => options.On<Noticeboard, Announced>().FromOldest());
    }

    internal sealed class MarketDb(DbContextOptions<MarketDb> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
    }

    [Entity("market-purse"), Indexed(nameof(Tokens.Count))]
    internal sealed class Purse
        : Entity<Tokens>, IHandle<Drop, string>, IHandle<Label, bool>, IHandle<Discard, bool>, IHandle<Bequeath, bool>
    {
        public HandlerResult<string> Handle(Drop command) => Update(State.With(command.Token), command.Token);

        public HandlerResult<bool> Handle(Label command) => Update(State, true).Tagged([.. command.Tags]);

        public HandlerResult<bool> Handle(Discard command) => Remove(true);

        public HandlerResult<bool> Handle(Bequeath command) => Remove(true).Send(command.Heir, new Drop(command.Token));
    }

    [Entity("market-noticeboard", Shared = true), Indexed(nameof(Tokens.Count))]
    internal sealed class Noticeboard
        : Entity<Tokens>, IHandle<Pin, string>, IHandle<Forward, bool>, IHandle<Announce, bool>, IHandle<Assign, bool>
    {
        public HandlerResult<string> Handle(Pin command)
            => Update(State.With(command.Token), command.Token).Tagged([.. command.Tags ?? []]);

        public HandlerResult<bool> Handle(Forward command) => Update(State, true).Send(command.Purse, new Drop(command.Token));

        public HandlerResult<bool> Handle(Announce command) => Update(State, true).Emit(new Announced(command.Purse, command.Token));

        public HandlerResult<bool> Handle(Assign command)
            => Update(State, true).Enqueue(new Chore(command.Token), new() { Key = command.Key, Replace = true, Delay = command.Delay });
    }

    internal sealed record Tokens
    {
        public ImmutableList<string> All { get; init; } = [];

        public int Count { get; init; }

        internal Tokens With(string token) => new() { All = All.Add(token), Count = Count + 1 };
    }

    internal sealed record Drop(string Token) : ICommand<Purse, string>;

    internal sealed record Label(string[] Tags) : ICommand<Purse, bool>;

    internal sealed record Discard : ICommand<Purse, bool>;

    internal sealed record Bequeath(string Heir, string Token) : ICommand<Purse, bool>;

    internal sealed record Pin(string Token, string[]? Tags = null) : ICommand<Noticeboard, string>;

    internal sealed record Forward(string Purse, string Token) : ICommand<Noticeboard, bool>;

    internal sealed record Announce(string Purse, string Token) : ICommand<Noticeboard, bool>;

    internal sealed record Assign(string Key, string Token, TimeSpan? Delay) : ICommand<Noticeboard, bool>;

    internal sealed record Announced(string Purse, string Token);

    internal sealed record TopUpInput(string Purse, string Token) : ISagaInput<TopUp>;

    [Saga("market-top-up")]
    internal sealed class TopUp : SagaDefinition<TopUpInput>
    {
        protected override void Build(SagaBuilder<TopUpInput> saga)
            => saga.Pivot("drop", step => step.Do<Purse>(x => x.Input.Purse, x => new Drop(x.Input.Token)));
    }

    internal sealed record AppealInput(string Subject) : ISagaInput<Appeal>;

    internal sealed record Verdict(string Token);

    [Saga("market-appeal")]
    internal sealed class Appeal : SagaDefinition<AppealInput>
    {
        internal static readonly SagaSignal<Verdict> Decided = new("decided");

        protected override void Build(SagaBuilder<AppealInput> saga) => saga.WaitFor(Decided, TimeSpan.FromDays(300));
    }

    internal sealed record PetitionInput(string Appeal) : ISagaInput<Petition>;

    [Saga("market-petition")]
    internal sealed class Petition : SagaDefinition<PetitionInput>
    {
        protected override void Build(SagaBuilder<PetitionInput> saga)
            => saga.Pivot("appeal", step => step.DoSaga(x => x.Input.Appeal, x => new AppealInput("same")));
    }

    [Job("market-chore")]
    internal sealed record Chore(string Token);

    internal sealed record ChoreRun(string? Tenant, string Id, string Token);

    internal sealed class DoChore(Market market) : IJob<Chore>
    {
        public Task RunAsync(Chore input, JobContext job, CancellationToken cancellationToken)
        {
            market.Chores.Enqueue(new ChoreRun(job.Context.Tenant, job.Id, input.Token));
            market.Callers.Enqueue(Tenants.Current);
            return Task.CompletedTask;
        }
    }

    private sealed class Crier(Market market) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var announced = (Announced)context.Data;
            try
            {
                await context.SendAsync(announced.Purse, new Drop(announced.Token), cancellationToken);
            }
            catch (ActorsException refused) when (refused.Code == ActorsErrorCode.OtherTenant)
            {
                market.Refused[announced.Token] = true;
            }
        }
    }

    private sealed class Proceed : IActorsFilter
    {
        public Task InvokeAsync(ActorsCall call, Func<Task> proceed) => proceed();
    }

    private sealed class Middleware : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use(async (http, proceed) =>
            {
                string? tenant = http.Request.Headers[TenantHeader];
                using (MarketTest.Enter(tenant == Visitor ? "" : tenant)) await proceed(http);
            });
            next(app);
        };
    }
}
