using System.Buffers;
using System.Collections;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.TypeSystem;
using Orleans.Serialization.WireProtocol;

namespace Actors.Exceptions;

/// <summary>
/// Lets an exception leave a grain's silo. Orleans finds the derived classes in every process that refers to their assembly, so nobody
/// has to register them.
/// </summary>
/// <remarks>
/// A generated serializer would fail for an inner exception that Orleans does not allow, such as that of a database. The converter is also
/// the codec, because the one that Orleans 10.4 makes from a converter throws for null, as in a member of an application's type.
/// </remarks>
internal abstract class ExceptionConverter<TException>(IServiceProvider services)
    : IConverter<TException, ExceptionSurrogate>, IFieldCodec<TException>
    where TException : Exception
{
    // Not resolved in the constructor, which the serializer calls while it looks for a codec.
    private Serializer Serializer => services.GetRequiredService<Serializer>();

    private SurrogateCodec<TException, ExceptionSurrogate, ExceptionConverter<TException>> Codec => field ??= CreateCodec();

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, TException? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (value is null) ReferenceCodec.WriteNullReference(ref writer, fieldIdDelta);
        else Codec.WriteField(ref writer, fieldIdDelta, expectedType, value);
    }

    public TException? ReadValue<TInput>(ref Reader<TInput> reader, Field field) => Codec.ReadValue(ref reader, field);

    public ExceptionSurrogate ConvertToSurrogate(in TException value) => Describe(value) with
    {
        TypeName = RuntimeTypeNameFormatter.Format(value.GetType()),
        Message = value.Message,
        StackTrace = value.StackTrace,
        HResult = value.HResult,
        Data = DataOf(value),
        Inner = InnerExceptions.TryWrite(value.InnerException, Serializer),
        InnerStandIn = InnerExceptions.StandInFor(value.InnerException),
    };

    public TException ConvertFromSurrogate(in ExceptionSurrogate surrogate)
    {
        var exception = Create(surrogate);
        Restore(surrogate, exception);
        return exception;
    }

    /// <summary>Returns the members that the type adds to <see cref="Exception"/>.</summary>
    protected virtual ExceptionSurrogate Describe(TException exception) => default;

    /// <summary>Creates the exception with the members of <see cref="Describe"/>.</summary>
    protected abstract TException Create(ExceptionSurrogate sent);

    /// <summary>Sets the members that all exceptions have.</summary>
    protected void Restore(ExceptionSurrogate sent, Exception exception)
    {
        var inner = InnerExceptions.TryRead(sent.Inner, Serializer) ?? sent.InnerStandIn;
        var codec = (ExceptionCodec)services.GetRequiredService<ICodecProvider>().GetCodec<Exception>();
        codec.SetBaseProperties(exception, sent.Message, sent.StackTrace, inner, sent.HResult, sent.Data);
    }

    private SurrogateCodec<TException, ExceptionSurrogate, ExceptionConverter<TException>> CreateCodec()
    {
        var codecs = services.GetRequiredService<ICodecProvider>();
        return new(codecs.GetValueSerializer<ExceptionSurrogate>(), codecs.GetDeepCopier<ExceptionSurrogate>(), this);
    }

    private static Dictionary<object, object?>? DataOf(Exception exception)
    {
        if (exception.Data.Count == 0) return null;
        var data = new Dictionary<object, object?>();
        foreach (DictionaryEntry entry in exception.Data) data[Simplify(entry.Key)!] = Simplify(entry.Value);
        return data;
    }

    // Any code can add to the data, and one value without a codec would cost the caller the whole exception.
    private static object? Simplify(object? value) => value switch
    {
        null or string or bool or int or long or double or decimal or Guid or DateTime or DateTimeOffset or TimeSpan => value,
        _ => $"{value}",
    };
}
