using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Actors.Input;

namespace Actors.Entities.Queries;

/// <summary>
/// Encodes the values of one type as ASCII text that sorts as they do. No encoded value begins with another one, so they can be joined.
/// The encodings are stored: a changed one needs a new <paramref name="Signature"/>, which builds its indexes again.
/// </summary>
/// <param name="Signature">Identifies the encoding.</param>
/// <param name="Allowed">What a filter may compare the values with, for messages.</param>
/// <param name="Parse">Reads the value of a filter. Returns null if it is not of this type.</param>
/// <param name="EncodeValue">Encodes a value that is not null.</param>
internal sealed record ValueCodec(string Signature, string Allowed, Func<string, object?> Parse, Func<object, string> EncodeValue)
{
    /// <summary>Text is ordered by this many bytes of UTF-8. A longer one is told from others by a hash.</summary>
    internal const int TextBytesMax = 128;

    /// <summary>The beginning of every encoded value but null, which sorts before it.</summary>
    internal const string NotNull = "1";

    internal const string Types = "string, bool, a number, an enum, Guid, DateTimeOffset, DateTime, DateOnly, TimeOnly or TimeSpan";

    private const int DecimalScaleMax = 28;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly ValueCodec Text = new("text", "text", text => text, value => EncodeText((string)value));
    private static readonly ValueCodec Whole = new("whole", "a whole number", text => ParseWhole(text), EncodeWhole);
    private static readonly ValueCodec Exact = new("decimal", "a number", text => ParseDecimal(text), EncodeDecimal);
    private static readonly ValueCodec Floating = new("double", "a number", text => ParseDouble(text), EncodeDouble);

    private static readonly ValueCodec Instant = new(
        "instant", "a time, such as 2026-01-31T12:00:00Z", text => ParseInstant(text), value => EncodeWhole(UtcTicksOf(value)));

    private static readonly Dictionary<Type, ValueCodec> Others = new()
    {
        [typeof(bool)] = new("bool", "true or false", text => ParseAs<bool>(text), value => (bool)value ? "t" : "f")
        {
            AllValues = [null, false, true],
        },
        [typeof(Guid)] = new("guid", "a GUID", text => ParseAs<Guid>(text), value => $"{value:N}"),
        [typeof(DateTimeOffset)] = Instant,
        [typeof(DateOnly)] = new(
            "date", "a date, such as 2026-01-31", text => ParseDate(text), value => EncodeWhole(((DateOnly)value).DayNumber)),
        [typeof(TimeOnly)] = new(
            "time", "a time of day, such as 20:15:00", text => ParseClock<TimeOnly>(text), value => EncodeWhole(((TimeOnly)value).Ticks)),
        [typeof(TimeSpan)] = new(
            "duration", "a duration, such as 01:30:00 or 2.01:30:00", text => ParseSpan(text), value => EncodeWhole(((TimeSpan)value).Ticks)),
    };

    /// <summary>All values of a type that has only a few, or null. Not those of an enum, whose member can hold any number.</summary>
    internal object?[]? AllValues { get; private init; }

    /// <summary>Returns null if the type cannot be indexed.</summary>
    internal static ValueCodec? Of(Type type)
    {
        if (type.IsEnum) return OfEnum(type);
        return Type.GetTypeCode(type) switch
        {
            TypeCode.String => Text,
            >= TypeCode.SByte and <= TypeCode.UInt64 => Whole,
            TypeCode.Decimal => Exact,
            TypeCode.Single or TypeCode.Double => Floating,
            TypeCode.DateTime => Instant,
            _ => Others.GetValueOrDefault(type),
        };
    }

    /// <summary>Whether a value has its exact place in the order.</summary>
    internal static bool IsOrdered(object value) => value is not string text || Encoding.UTF8.GetByteCount(text) <= TextBytesMax;

    internal string Encode(object? value) => value is null ? "0" : NotNull + EncodeValue(value);

    // States have the names, and entries the numbers. So entries are only valid while every name keeps its number.
    private static ValueCodec OfEnum(Type type)
    {
        var names = Enum.GetNames(type).ToDictionary(name => name, name => Enum.Parse(type, name));
        var signature = string.Join(',', names.Select(name => $"{name.Key}={EncodeWhole(name.Value)}").Order(StringComparer.Ordinal));
        var wireNames = names.Keys.Select(WireNames.Policy.ConvertName);
        return new ValueCodec($"enum({signature})", $"one of {string.Join(", ", wireNames)}", Parse, EncodeWhole);

        object? Parse(string text)
        {
            try
            {
                // As it is written in a state, which can be a name of the user's choice.
                return SecretJson.Read(ActorsJson.Write(text), type, ActorsJson.Stored);
            }
            catch (JsonException)
            {
                return names.GetValueOrDefault(text);
            }
        }
    }

    private static string EncodeText(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var encoded = new StringBuilder();
        foreach (var next in bytes.AsSpan(0, Math.Min(bytes.Length, TextBytesMax)))
        {
            if (next <= '#') encoded.Append(Invariant, $"#{next:x2}");
            else if (next >= '~') encoded.Append(Invariant, $"~{next:x2}");
            else encoded.Append((char)next);
        }

        // '!' and '"' sort before every encoded byte.
        if (bytes.Length > TextBytesMax) encoded.Append('"').Append(Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 16));
        return encoded.Append('!').ToString();
    }

    private static string EncodeWhole(object value)
        => ((Int128)Convert.ToDecimal(value, Invariant) - long.MinValue).ToString("x17", Invariant);

    // As a whole number of the smallest unit, so that 1.5 and 1.50 are equal. No decimal has more than 190 bits then.
    private static string EncodeDecimal(object value)
    {
        var number = (decimal)value;
        var bits = decimal.GetBits(number);
        var digits = new BigInteger(new decimal(bits[0], bits[1], bits[2], isNegative: number < 0, scale: 0));
        var units = digits * BigInteger.Pow(10, DecimalScaleMax - number.Scale);
        return (units + (BigInteger.One << 190)).ToString("x48", Invariant);
    }

    private static string EncodeDouble(object value)
    {
        // A float is the number that JSON shows for it, so that 0.1 finds 0.1f.
        var number = value is float single ? double.Parse(single.ToString("R", Invariant), Invariant) : (double)value;
        var bits = BitConverter.DoubleToInt64Bits(number == 0 ? 0 : number);
        return (bits < 0 ? ~bits : bits ^ long.MinValue).ToString("x16", Invariant);
    }

    // The time zone of a silo must not matter, so a time without one is in UTC.
    private static long UtcTicksOf(object value) => value switch
    {
        DateTime { Kind: DateTimeKind.Local } local => local.ToUniversalTime().Ticks,
        DateTime other => other.Ticks,
        _ => ((DateTimeOffset)value).UtcTicks,
    };

    private static decimal? ParseDecimal(string text)
        => decimal.TryParse(text, NumberStyles.Float, Invariant, out var number) ? number : null;

    private static decimal? ParseWhole(string text)
    {
        var number = ParseDecimal(text);
        return number is >= long.MinValue and <= ulong.MaxValue && decimal.IsInteger(number.Value) ? number : null;
    }

    private static double? ParseDouble(string text)
        => double.TryParse(text, NumberStyles.Float, Invariant, out var number) && double.IsFinite(number) ? number : null;

    private static DateTimeOffset? ParseInstant(string text) => TimeInput.TryRead(text, out var time, out _) ? time : null;

    private static DateOnly? ParseDate(string text)
        => DateOnly.TryParseExact(text, "yyyy-M-d", Invariant, DateTimeStyles.None, out var date) ? date : null;

    // TimeSpan.Parse would read 25:00:00 as 25 days.
    private static TimeSpan? ParseSpan(string text)
        => text.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParseExact(text, "c", Invariant, out var span) ? span : null;

    // A number alone would be read as an hour.
    private static T? ParseClock<T>(string text)
        where T : struct, IParsable<T>
        => text.Contains(':', StringComparison.Ordinal) ? ParseAs<T>(text) : null;

    private static T? ParseAs<T>(string text)
        where T : struct, IParsable<T>
        => T.TryParse(text, Invariant, out var value) ? value : null;
}
