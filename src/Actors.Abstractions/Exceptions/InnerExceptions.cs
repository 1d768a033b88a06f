using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Orleans.Serialization;

namespace Actors.Exceptions;

/// <summary>
/// Carries an inner exception apart from the outer one. The sender may not be allowed to write its type, and the receiver may not have
/// that type. It then arrives as a stand-in, and the outer exception is not affected.
/// </summary>
internal static class InnerExceptions
{
    /// <summary>Returns a plain exception with the name of the type, the message, the stack trace and the causes.</summary>
    [SuppressMessage("Usage", "CA2201", Justification = "Every process can read this type, and it is never thrown.")]
    internal static Exception? StandInFor(Exception? inner)
    {
        if (inner is null) return null;
        var message = inner.GetType() == typeof(Exception) ? inner.Message : $"{inner.GetType()}: {inner.Message}";
        var standIn = new Exception(message, StandInFor(inner.InnerException));
        return inner.StackTrace is { } trace ? ExceptionDispatchInfo.SetRemoteStackTrace(standIn, trace) : standIn;
    }

    /// <summary>Returns null if the stand-in must do.</summary>
    internal static byte[]? TryWrite(Exception? inner, Serializer serializer)
    {
        if (inner is null) return null;
        try
        {
            return serializer.SerializeToArray(inner);
        }
        catch (Exception exception) when (IsAboutType(exception))
        {
            return null;
        }
    }

    /// <summary>Returns null if the stand-in must do.</summary>
    internal static Exception? TryRead(byte[]? inner, Serializer serializer)
    {
        if (inner is null) return null;
        try
        {
            // Orleans makes this one of an unknown type, and can take the stack trace for its message.
            var read = serializer.Deserialize<Exception>(inner);
            return read is UnavailableExceptionFallbackException ? null : read;
        }
        catch (Exception exception) when (IsAboutType(exception))
        {
            return null;
        }
    }

    private static bool IsAboutType(Exception exception)
        => exception is SerializerException or TypeLoadException or InvalidOperationException or NotSupportedException or IOException;
}
