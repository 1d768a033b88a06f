using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;

namespace Actors.Testing.Crashes;

/// <summary>A silo's end of a connection. It is silent during a freeze, and is reset by a crash.</summary>
internal sealed class GatedConnection(IDuplexPipe inner, SiloGate gate) : IDuplexPipe
{
    public PipeReader Input { get; } = new Reader(inner.Input, gate);

    public PipeWriter Output { get; } = new Writer(inner.Output, gate);

    internal static void AddTo(IConnectionBuilder connections, SiloGate gate) => connections.Use(next => async connection =>
    {
        var transport = connection.Transport;
        connection.Transport = new GatedConnection(transport, gate);
        var running = next(connection);

        // An idle connection waits in a read, and would not notice the crash.
        if (await Task.WhenAny(running, gate.Crashed).ConfigureAwait(false) != running) connection.Abort();
        try
        {
            await running.ConfigureAwait(false);
        }
        finally
        {
            // Orleans closes only a connection whose handshake has ended, and the transport in memory tells the other end nothing.
            if (gate.HasCrashed) await transport.Output.CompleteAsync(Reset()).ConfigureAwait(false);
        }
    });

    private static ConnectionResetException Reset() => new("The test has crashed the silo.");

    private sealed class Reader(PipeReader inner, SiloGate gate) : PipeReader
    {
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
        {
            var read = await inner.ReadAsync(cancellationToken).ConfigureAwait(false);
            return await gate.TryPassAsync().ConfigureAwait(false) ? read : throw Reset();
        }

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return gate.IsOpen && inner.TryRead(out result);
        }

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => _ = CompleteAsync(exception).AsTask();

        public override async ValueTask CompleteAsync(Exception? exception = null)
        {
            await gate.TryPassAsync().ConfigureAwait(false);
            await inner.CompleteAsync(exception).ConfigureAwait(false);
        }
    }

    private sealed class Writer(PipeWriter inner, SiloGate gate) : PipeWriter
    {
        public override bool CanGetUnflushedBytes => inner.CanGetUnflushedBytes;

        public override long UnflushedBytes => inner.UnflushedBytes;

        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            if (!await gate.TryPassAsync().ConfigureAwait(false)) throw Reset();
            return await inner.FlushAsync(cancellationToken).ConfigureAwait(false);
        }

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void Advance(int bytes) => inner.Advance(bytes);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => _ = CompleteAsync(exception).AsTask();

        // Without an exception, the other end would still get the bytes that were not flushed.
        public override async ValueTask CompleteAsync(Exception? exception = null)
        {
            var hasPassed = await gate.TryPassAsync().ConfigureAwait(false);
            await inner.CompleteAsync(hasPassed ? exception : Reset()).ConfigureAwait(false);
        }
    }
}
