namespace Actors.Testing.Payments;

/// <summary>All that is between a caller and the processor. It gives each request the fault that the test has scripted.</summary>
internal sealed class PaymentNetwork(PaymentProcessor processor)
{
    private static readonly Task<PaymentResponse?> Broken = Task.FromResult<PaymentResponse?>(null);

    private readonly Lock _gate = new();
    private readonly List<(string Reference, PaymentFault Fault)> _script = [];
    private readonly List<SentPayment> _sent = [];
    private readonly List<(SentPayment Sent, Action Execute)> _held = [];

    /// <summary>All requests, also the lost ones, in order.</summary>
    internal IReadOnlyList<SentPayment> Sent
    {
        get
        {
            lock (_gate) return [.. _sent];
        }
    }

    /// <summary>The slow and late requests that wait for their release.</summary>
    internal IReadOnlyList<SentPayment> Held
    {
        get
        {
            lock (_gate) return [.. _held.Select(held => held.Sent)];
        }
    }

    internal void Inject(string reference, PaymentFault[] faults)
    {
        lock (_gate) _script.AddRange(faults.Select(fault => (reference, fault)));
    }

    internal int Release()
    {
        lock (_gate)
        {
            var count = _held.Count;
            foreach (var (_, execute) in _held) execute();
            _held.Clear();
            return count;
        }
    }

    /// <summary>Returns the response, or null if the connection breaks.</summary>
    internal Task<PaymentResponse?> SendAsync(PaymentRequest request)
    {
        lock (_gate)
        {
            var reference = processor.ReferenceOf(request);
            var sent = new SentPayment(request, reference, TakeFault(reference));
            _sent.Add(sent);
            switch (sent.Fault)
            {
                case PaymentFault.LostRequest:
                    return Broken;
                case PaymentFault.LostResponse:
                    processor.Process(request);
                    return Broken;
                case PaymentFault.Slow:
                    return HoldAsync(sent);
                case PaymentFault.Late:
                    _held.Add((sent, () => processor.Process(request)));
                    return Broken;
                case PaymentFault.Unauthorized:
                    return Task.FromResult<PaymentResponse?>(PaymentResponse.Unauthorized);
                case PaymentFault.StoredError or PaymentFault.StoredErrorAfterExecution:
                    return Task.FromResult<PaymentResponse?>(processor.Process(request, sent.Fault));
                default:
                    return Task.FromResult<PaymentResponse?>(processor.Process(request));
            }
        }
    }

    private Task<PaymentResponse?> HoldAsync(SentPayment sent)
    {
        var finish = processor.Begin(sent.Request);
        var response = new TaskCompletionSource<PaymentResponse?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _held.Add((sent, () => response.SetResult(finish())));
        return response.Task;
    }

    private PaymentFault TakeFault(string? reference)
    {
        var index = _script.FindIndex(entry => entry.Reference == reference);
        if (index < 0) return PaymentFault.None;

        var fault = _script[index].Fault;
        _script.RemoveAt(index);
        return fault;
    }
}

/// <summary>A request that has left its caller, with the reference that it belongs to and the fault that it has met.</summary>
internal sealed record SentPayment(PaymentRequest Request, string? Reference, PaymentFault Fault);
