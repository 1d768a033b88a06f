using System.Globalization;
using Actors.Commands;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Actors.Testing.Payments;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Payments;

/// <summary>
/// Stamps each request with the moment at which it leaves its saga. So the order of a request and a signal is known, however long the
/// request takes to arrive.
/// </summary>
internal sealed class CallTap
{
    private const string Header = "Model-Sent";

    private readonly Lock _gate = new();
    private readonly HashSet<long> _inFlight = [];
    private long _moments;
    private object? _node;

    /// <summary>The stamps of the requests whose outcome a saga waits for.</summary>
    internal long[] InFlight
    {
        get
        {
            lock (_gate) return [.. _inFlight];
        }
    }

    /// <summary>A moment before all requests of the current node, and after those of the earlier ones.</summary>
    internal long NodeStarted { get; private set; }

    internal static long MomentOf(SentPayment sent) => long.Parse(sent.Request.Headers[Header], CultureInfo.InvariantCulture);

    /// <summary>Returns a number that is above all earlier ones.</summary>
    internal long Now() => Interlocked.Increment(ref _moments);

    /// <summary>Taps a new node.</summary>
    internal void AddTo(IServiceCollection services)
    {
        var node = new object();
        lock (_gate)
        {
            _node = node;
            NodeStarted = Now();
            _inFlight.Clear();
        }

        services.AddSingleton<SagaTransport>(provider => ActivatorUtilities.CreateInstance<Transport>(provider, this, node));
    }

    /// <summary>The node sends nothing more. A crashed test host would go on for a moment, as no killed process does.</summary>
    internal void Cut()
    {
        lock (_gate) _node = null;
    }

    private long? Enter(object node)
    {
        lock (_gate)
        {
            if (node != _node) return null;

            var moment = Now();
            _inFlight.Add(moment);
            return moment;
        }
    }

    private void Leave(long moment)
    {
        lock (_gate) _inFlight.Remove(moment);
    }

    private sealed class Transport(CallTap tap, object node, IGrainFactory grains, SagaParticipants participants, TimeProvider time)
        : SagaTransport(grains, participants, time)
    {
        internal override async Task<CommandReply> SendAsync(
            RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
        {
            if (tap.Enter(node) is not { } moment) return await new TaskCompletionSource<CommandReply>().Task.WaitAsync(cancellationToken);
            try
            {
                var stamped = command with { Headers = command.Headers!.SetItem(Header, $"{moment}") };
                return await base.SendAsync(saga, stamped, call, cancellationToken);
            }
            finally
            {
                tap.Leave(moment);
            }
        }
    }
}
