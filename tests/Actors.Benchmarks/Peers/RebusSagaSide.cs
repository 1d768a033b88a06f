using System.Collections.Concurrent;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Grains;
using Actors.Benchmarks.Sagas;
using Npgsql;
using Rebus.Activation;
using Rebus.Backoff;
using Rebus.Bus;
using Rebus.Config;
using Rebus.Handlers;
using Rebus.Logging;
using Rebus.Pipeline;
using Rebus.Sagas;

namespace Actors.Benchmarks.Peers;

/// <summary>
/// Rebus with its queue and its sagas in PostgreSQL. The saga's handler changes the participant's row itself, so a step takes one message
/// instead of a command and a reply.
/// </summary>
internal sealed class RebusSagaSide : ISagaSide, IDisposable
{
    private readonly ConcurrentDictionary<Guid, TaskCompletionSource> _running = new();
    private readonly BuiltinHandlerActivator _handlers = new();
    private readonly NpgsqlDataSource _participants;
    private readonly IBus _bus;

    internal RebusSagaSide(string database)
    {
        const int handlers = 16;
        _participants = NpgsqlDataSource.Create(database + PostgresBench.Tuned);
        using var create = _participants.CreateCommand("create table tally (key text primary key, number bigint not null, text text not null)");
        create.ExecuteNonQuery();

        // A handler holds a connection of the queue while it needs one for its saga. With one pool for both, all could wait for each other.
        var (queue, sagas) = ($"{database}{PostgresBench.Tuned};Maximum Pool Size={2 * handlers}", database + PostgresBench.Tuned);
        _handlers.Register((_, context) => new Steps(this, context));
        _bus = Configure.With(_handlers)
            .Logging(logging => logging.Console(LogLevel.Error))
            .Transport(transport => transport.UsePostgreSql(queue, "messages", "sagas"))
            .Sagas(storage => storage.StoreInPostgres(sagas, "saga_data", "saga_index"))
            .Options(options =>
            {
                options.SetNumberOfWorkers(0);
                options.SetMaxParallelism(handlers);
                options.SetBackoffTimes(TimeSpan.FromMilliseconds(10));
            })
            .Start();
    }

    public string Name => "Rebus";

    public async Task RunAsync(string id, Job job)
    {
        var saga = Guid.NewGuid();
        var ended = _running[saga] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _bus.SendLocal(new Begin(saga, job));
        await ended.Task.WaitAsync(TimeSpan.FromMinutes(1));
        _running.TryRemove(saga, out _);
    }

    public async Task<long> CountStepsAsync(CancellationToken cancellationToken)
    {
        await using var command = _participants.CreateCommand("select sum(number)::bigint from tally");
        return (long)(await command.ExecuteScalarAsync(cancellationToken))!;
    }

    public void SetActive(bool active) => _bus.Advanced.Workers.SetNumberOfWorkers(active ? 1 : 0);

    public void Dispose()
    {
        _handlers.Dispose();
        _participants.Dispose();
    }

    internal sealed record Begin(Guid Saga, Job Job);

    internal sealed record Next(Guid Saga);

    internal sealed class Progress : SagaData
    {
        public int Caller { get; set; }

        public int Done { get; set; }
    }

    private sealed class Steps(RebusSagaSide side, IMessageContext context) : Saga<Progress>, IAmInitiatedBy<Begin>, IHandleMessages<Next>
    {
        public Task Handle(Begin message)
        {
            (Data.Id, Data.Caller) = (message.Saga, message.Job.Caller);
            return Handle(new Next(message.Saga));
        }

        public async Task Handle(Next message)
        {
            await using var command = side._participants.CreateCommand("insert into tally values ($1, 1, $2) on conflict (key) do update set number = tally.number + 1");
            command.Parameters.AddWithValue(new Job(Data.Caller).Target(Data.Done++));
            command.Parameters.AddWithValue(Sample.Padding);
            await command.ExecuteNonQueryAsync();
            if (Data.Done < Job.Steps)
            {
                await side._bus.SendLocal(message);
                return;
            }

            MarkAsComplete();
            context.TransactionContext.OnDisposed(_ => side._running[message.Saga].SetResult());
        }

        protected override void CorrelateMessages(ICorrelationConfig<Progress> config)
        {
            config.Correlate<Begin>(message => message.Saga, data => data.Id);
            config.Correlate<Next>(message => message.Saga, data => data.Id);
        }
    }
}
