using System.Text;

namespace Actors.Jobs;

/// <summary>Shortens what a job has thrown, for its row.</summary>
internal static class StackTraces
{
    internal const int LengthMax = 6_000;

    private const int MessageLengthMax = 500;
    private const int CausesMax = 5;
    private const string Gap = "\n   ...\n";

    /// <summary>Unlike <see cref="Exception.ToString"/>, it cuts the messages, so that a long one leaves room for the frames.</summary>
    internal static string Of(Exception thrown)
    {
        var text = new StringBuilder();
        var exception = thrown;
        for (var depth = 0; exception is not null && depth <= CausesMax; depth++, exception = exception.InnerException)
        {
            if (depth > 0) text.Append("\nCaused by ");
            text.Append(exception.GetType().FullName).Append(": ").Append(CutMiddle(exception.Message, MessageLengthMax));
            if (exception.StackTrace is { } frames) text.Append('\n').Append(WithoutCallers(frames));
        }

        return CutMiddle(text.ToString(), LengthMax);
    }

    /// <summary>Leaves out the frames of Actors that have called the job. They are the same for every job.</summary>
    private static ReadOnlySpan<char> WithoutCallers(string frames)
    {
        var caller = frames.IndexOf(typeof(JobClass).FullName!, StringComparison.Ordinal);
        var lineBefore = caller < 0 ? -1 : frames.LastIndexOf('\n', caller);
        return lineBefore < 0 ? frames : frames.AsSpan(0, lineBefore);
    }

    /// <summary>The first frames tell what has failed, and the last ones which code of the application has called it.</summary>
    private static string CutMiddle(string? text, int lengthMax)
    {
        if (text is null || text.Length <= lengthMax) return text ?? "";

        var half = (lengthMax - Gap.Length) / 2;
        var head = text.AsSpan(0, char.IsHighSurrogate(text[half - 1]) ? half - 1 : half);
        var tail = text.AsSpan(text.Length - (char.IsLowSurrogate(text[^half]) ? half - 1 : half));
        return string.Concat(head, Gap, tail);
    }
}
