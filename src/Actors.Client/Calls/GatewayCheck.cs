using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Orleans.Serialization;

namespace Actors.Calls;

/// <summary>
/// Keeps an Orleans client from sending anything to a silo that its membership table does not list. README.md in this folder has the
/// argument.
/// </summary>
internal sealed class GatewayCheck(ListedGateways gateways, Serializer<GatewayPreamble> serializer)
{
    /// <summary>As in Orleans, which refuses a longer one itself.</summary>
    private const int PreambleBytesMax = 1024;

    /// <summary>Add it last, so that it reads what TLS has decrypted.</summary>
    internal void AddTo(IConnectionBuilder connections) => connections.Use(next => connection =>
    {
        connection.Transport = new CheckedTransport(connection.Transport, (input, cancel) => CheckAsync(connection, input, cancel));
        return next(connection);
    });

    private static async Task<byte[]?> PeekAsync(PipeReader input, int length, CancellationToken cancellationToken)
    {
        var read = await input.ReadAtLeastAsync(length, cancellationToken).ConfigureAwait(false);
        var bytes = read.Buffer.Length < length ? null : read.Buffer.Slice(0, length).ToArray();
        input.AdvanceTo(read.Buffer.Start);
        return bytes;
    }

    /// <summary>Reads the gateway's preamble, and leaves it for Orleans, which also reports one that is cut off or too long.</summary>
    private async Task CheckAsync(ConnectionContext connection, PipeReader input, CancellationToken cancellationToken)
    {
        if (await PeekAsync(input, sizeof(int), cancellationToken).ConfigureAwait(false) is not { } prefix) return;
        var length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
        if (length is < 0 or > PreambleBytesMax) return;
        if (await PeekAsync(input, sizeof(int) + length, cancellationToken).ConfigureAwait(false) is not { } frame) return;

        var silo = serializer.Deserialize(frame.AsSpan(sizeof(int)))!.Silo!;
        if (await gateways.HasAsync(connection.RemoteEndPoint, silo, cancellationToken).ConfigureAwait(false)) return;
        throw new ConnectionAbortedException(
            $"The silo {silo} at {connection.RemoteEndPoint} is not active in this client's membership table, so it gets no calls. "
            + "It is starting or stopping, or it belongs to another installation and has taken the address of a silo that has ended.");
    }

    /// <summary>Runs a check before the first read.</summary>
    private sealed class CheckedTransport(IDuplexPipe inner, Func<PipeReader, CancellationToken, Task> check) : PipeReader, IDuplexPipe
    {
        private bool _isChecked;

        public PipeReader Input => this;

        public PipeWriter Output => inner.Output;

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
            => _isChecked ? inner.Input.ReadAsync(cancellationToken) : CheckAndReadAsync(cancellationToken);

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return _isChecked && inner.Input.TryRead(out result);
        }

        public override void AdvanceTo(SequencePosition consumed) => inner.Input.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.Input.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.Input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Input.Complete(exception);

        private async ValueTask<ReadResult> CheckAndReadAsync(CancellationToken cancellationToken)
        {
            await check(inner.Input, cancellationToken).ConfigureAwait(false);
            _isChecked = true;
            return await inner.Input.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>The one member of Orleans' internal <c>ConnectionPreamble</c> that names the silo, with its id on the wire.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Calls.GatewayPreamble")]
internal sealed class GatewayPreamble
{
    [Id(2)]
    public SiloAddress? Silo { get; init; }
}
