using System.Runtime.ExceptionServices;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.Session;

namespace Actors.Tests.Exceptions;

/// <summary>Orleans' serializer carries our exceptions, although nothing of Actors was added to it.</summary>
public sealed class ExceptionWireTests
{
    private static readonly ServiceProvider Services = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private static readonly Serializer Serializer = Services.GetRequiredService<Serializer>();
    private static readonly Refusal Held = new(ActorsErrorCode.LockHeld, "The lock is held.");

    public static TheoryData<string> Names => [.. ExceptionSamples.Types.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_exception_arrives_whole(string name)
    {
        var sent = ExceptionDispatchInfo.SetRemoteStackTrace(ExceptionSamples.Create(name), "at Grain.Method()");

        var received = Send(sent);

        Assert.Equal(ExceptionSamples.Show(sent), ExceptionSamples.Show(received));
        Assert.Contains("at Grain.Method()", received.StackTrace, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Every_exception_is_copied_whole(string name)
    {
        var sent = ExceptionSamples.Create(name);

        Assert.Equal(ExceptionSamples.Show(sent), ExceptionSamples.Show(Services.GetRequiredService<DeepCopier>().Copy(sent)!));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Null_arrives_in_the_place_of_every_exception(string name)
    {
        object sent = Array.CreateInstance(ExceptionSamples.Types[name], 1);

        Assert.Equal(sent, Serializer.Deserialize<object>(Serializer.SerializeToArray(sent)));
    }

    [Fact]
    public void An_inner_exception_that_Orleans_does_not_allow_arrives_as_text()
    {
        var received = Send(new ActorsException(Held, new ForeignException("No route.", new IOException("Reset."))));

        Assert.Equal(ActorsErrorCode.LockHeld, Assert.IsType<ActorsException>(received).Code);
        Assert.Equal($"{typeof(ForeignException)}: No route.", received.InnerException?.Message);
        Assert.Equal("System.IO.IOException: Reset.", received.InnerException?.InnerException?.Message);
    }

    [Fact]
    public void An_inner_exception_whose_type_the_receiver_lacks_arrives_as_text()
    {
        var bytes = Serializer.SerializeToArray<Exception>(new ActorsException(Held, new AllowedException("No route.")));
        Encoding.UTF8.GetBytes("Unknown").CopyTo(bytes, bytes.AsSpan().IndexOf("Allowed.Alias"u8));

        var received = Serializer.Deserialize<Exception>(bytes)!;

        Assert.Equal($"{typeof(AllowedException)}: No route.", received.InnerException?.Message);
    }

    [Fact]
    public void Data_without_a_codec_arrives_as_text()
    {
        var sent = new ActorsException(Held) { Data = { ["tenant"] = new Tenant("acme") } };

        Assert.Equal("Tenant { Name = acme }", Send(sent).Data["tenant"]);
    }

    [Fact]
    public void An_applications_derived_exception_keeps_the_refusal()
    {
        var received = Assert.IsType<DerivedException>(Send(new DerivedException(Held, "acme")));

        Assert.Equal((ActorsErrorCode.LockHeld, Held.Detail, "acme"), (received.Code, received.Message, received.Tenant));
    }

    [Fact]
    public void A_member_of_an_applications_type_can_hold_an_exception_or_null()
    {
        Outcome[] sent = [new(null), new(new ActorsException(Held))];

        var received = Serializer.Deserialize<Outcome[]>(Serializer.SerializeToArray(sent))!;
        var copied = Services.GetRequiredService<DeepCopier>().Copy(sent)!;

        Assert.Equal([null, ActorsErrorCode.LockHeld], received.Select(outcome => outcome.Error?.Code));
        Assert.Equal([null, ActorsErrorCode.LockHeld], copied.Select(outcome => outcome.Error?.Code));
    }

    // That codec is all that 0.6.0 has for them, if its application lists "Actors" among the supported namespaces.
    [Fact]
    public void Orleans_own_codec_reads_the_type_and_the_message()
    {
        using var session = Services.GetRequiredService<SerializerSessionPool>().GetSession();
        var reader = Reader.Create(Serializer.SerializeToArray<Exception>(new ActorsException(Held)), session);
        var codec = (ExceptionCodec)Services.GetRequiredService<ICodecProvider>().GetCodec<Exception>();

        var received = codec.DeserializeException(ref reader, reader.ReadFieldHeader());

        Assert.Equal(Held.Detail, Assert.IsType<ActorsException>(received).Message);
    }

    private static Exception Send(Exception sent) => Serializer.Deserialize<Exception>(Serializer.SerializeToArray(sent))!;

    private sealed record Tenant(string Name);
}

[GenerateSerializer, Alias("Actors.Tests.Exceptions.Outcome")]
internal sealed record Outcome(ActorsException? Error);

internal sealed class ForeignException(string message, Exception? inner = null) : Exception(message, inner);

[GenerateSerializer, Alias("Allowed.Alias")]
internal sealed class AllowedException(string message) : Exception(message);

[GenerateSerializer, Alias("Actors.Tests.Exceptions.DerivedException")]
internal sealed class DerivedException(Refusal refusal, string tenant) : ActorsException(refusal)
{
    [Id(0)]
    public string Tenant { get; } = tenant;
}
