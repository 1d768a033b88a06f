using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Jobs;

/// <summary>A node whose jobs do what each test scripts. It selects no defaults.</summary>
public sealed class JobHost : SharedHost
{
    internal delegate Task Work(JobContext job, Tenant tenant, CancellationToken cancellationToken);

    internal Scripts Script { get; } = new();

    internal ScopedLog Log { get; } = new();

    internal JobClient Jobs => Host.Client.Jobs;

    internal static string NewId() => $"{Guid.NewGuid():N}";

    internal static Task<JobDescription> StopAsync(JobHandle job) => job.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

    internal static async Task<JobDescription> UntilAsync(JobHandle job, Func<JobDescription, bool> holds)
        => await job.ObserveAsync(Cancel).FirstAsync(holds, Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);

    internal Task<JobHandle> EnqueueAsync(object input, Work work, JobOptions? options = null)
    {
        var id = options?.Id ?? NewId();
        Script.Work[id] = work;
        return Jobs.EnqueueAsync(input, (options ?? new JobOptions()) with { Id = id }, Cancel);
    }

    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors =>
    {
        actors.AddJob<Scripted>().AddSaga<Onboard>().AddSaga<Provision>();
        actors.AddJob<Scripted, Fragile>(job => job.Retry(attempts: 2, TimeSpan.FromMilliseconds(1)));
        actors.AddJob<Scripted, Limited>(job => job.Hold(x => x.Input.Key).Retry(attempts: 2, TimeSpan.FromMinutes(1)));
        actors.AddJob<Scripted, Hasty>(job => job.Timeout(TimeSpan.FromMinutes(1)).Retry(attempts: 2, TimeSpan.FromMilliseconds(1)));
        actors.AddJob<Scripted, Solo>(job => job.ConcurrencyMax(1));
        actors.Services.AddSingleton(Script).AddScoped<Tenant>().AddScoped<Steps>().AddActorsFilter<TenantFilter>();
        actors.Services.AddSingleton<ILoggerProvider>(Log);
    });

    public sealed record Letter(string Text = "");

    public sealed record Fragile(string Text = "");

    public sealed record Limited(string Key);

    public sealed record Hasty;

    public sealed record Solo;

    public sealed record Unregistered;

    [Job("onboard")]
    public sealed record LikeSaga;

    public sealed record Setup : ISagaInput<Provision>;

    internal sealed class Tenant
    {
        internal string? Id { get; set; }
    }

    internal sealed class Scripts
    {
        internal ConcurrentDictionary<string, Work> Work { get; } = [];

        internal ConcurrentQueue<(string Id, string Call)> Calls { get; } = [];

        internal string[] CallsOf(string id) => [.. Calls.Where(call => call.Id == id).Select(call => call.Call)];
    }

    /// <summary>The value "filter" of the context makes it misbehave.</summary>
    internal sealed class TenantFilter(Tenant tenant) : IActorsFilter
    {
        public async Task InvokeAsync(ActorsCall call, Func<Task> proceed)
        {
            tenant.Id = call.Context.GetValueOrDefault("tenant");
            var mistake = call.Context.GetValueOrDefault("filter");
            if (mistake == "throws") _ = call.Context["user"];
            if (mistake == "skips") return;
            if (mistake == "repeats") await proceed();
            await proceed().ConfigureAwait(mistake == "swallows" ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
        }
    }

    internal sealed class Scripted(Scripts script, Tenant tenant) : IJob<Letter>, IJob<Fragile>, IJob<Limited>, IJob<Hasty>, IJob<Solo>
    {
        // As a query filter of a DbContext does, this reads the tenant when the service is created.
        private readonly Tenant _tenant = new() { Id = tenant.Id };

        public Task RunAsync(Letter input, JobContext job, CancellationToken cancellationToken)
            => RunAsync(input.Text, job, cancellationToken);

        public Task RunAsync(Fragile input, JobContext job, CancellationToken cancellationToken)
            => RunAsync(input.Text, job, cancellationToken);

        public Task RunAsync(Limited input, JobContext job, CancellationToken cancellationToken) => RunAsync("", job, cancellationToken);

        public Task RunAsync(Hasty input, JobContext job, CancellationToken cancellationToken) => RunAsync("", job, cancellationToken);

        public Task RunAsync(Solo input, JobContext job, CancellationToken cancellationToken) => RunAsync("", job, cancellationToken);

        private Task RunAsync(string text, JobContext job, CancellationToken cancellationToken)
        {
            script.Calls.Enqueue((job.Id, text));
            return script.Work[job.Id](job, _tenant, cancellationToken);
        }
    }

    internal sealed class Steps(Scripts script, Tenant tenant, ILogger<Steps> logger)
    {
        internal Task CallAsync(string id, string step)
        {
            script.Calls.Enqueue((id, $"{step} {tenant.Id}"));
            logger.Log(LogLevel.Warning, default, $"{id} {step}", exception: null, (text, _) => text);
            return Task.CompletedTask;
        }
    }

    [Saga("onboard")]
    public sealed class Onboard : SagaDefinition<Letter>
    {
        protected override void Build(SagaBuilder<Letter> saga) => saga
            .Compensatable("create", step => step
                .Do<Steps>((steps, x, _) => steps.CallAsync(x.Id, "create"))
                .Undo<Steps>((steps, x, _) => steps.CallAsync(x.Id, "delete")))
            .Compensatable("provision", step => step
                .DoSaga<Provision>(x => $"{x.Id}-{x.Context.GetValueOrDefault("tenant")}", _ => new Setup())
                .WithoutUndo())
            .WaitFor<Letter>("confirm", TimeSpan.FromDays(1));
    }

    [Saga("provision")]
    public sealed class Provision : SagaDefinition<Setup>
    {
        protected override void Build(SagaBuilder<Setup> saga)
            => saga.Pivot("dns", step => step.Do<Steps>((steps, x, _) => steps.CallAsync(x.Id, "dns")));
    }

    /// <summary>Keeps warnings and errors with their scopes.</summary>
    internal sealed class ScopedLog : ILoggerProvider, ILogger, ISupportExternalScope
    {
        private IExternalScopeProvider? _scopes;

        internal ConcurrentQueue<(string Text, Exception? Exception, Dictionary<string, object?> Scope)> Entries { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public void SetScopeProvider(IExternalScopeProvider scopeProvider) => _scopes = scopeProvider;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull
            => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            Dictionary<string, object?> values = [];
            _scopes?.ForEachScope(Add, values);
            Entries.Enqueue((formatter(state, exception), exception, values));

            static void Add(object? scope, Dictionary<string, object?> values)
            {
                foreach (var (name, value) in scope as IEnumerable<KeyValuePair<string, object?>> ?? []) values[name] = value;
            }
        }

        public void Dispose() => Entries.Clear();
    }
}

[CollectionDefinition(nameof(JobHost))]
public sealed class JobHostUsers : ICollectionFixture<JobHost>;
