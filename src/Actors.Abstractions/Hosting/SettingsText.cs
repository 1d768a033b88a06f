using System.ComponentModel;
using System.Globalization;

namespace Actors.Hosting;

/// <summary>Reads the single values of settings: all that the framework reads, and whole numbers such as <c>2.0</c>.</summary>
internal static class SettingsText
{
    /// <summary>Returns the text in a form that the framework's binder reads as this type, or null if there is none.</summary>
    internal static string? Normalize(string text, Type type)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;

        // .NET combines the numbers of several names, so 'Sqlite,Postgres' would be 'Memory'.
        var isSingleChoice = plain.IsEnum && !plain.IsDefined(typeof(FlagsAttribute), inherit: false);
        if (isSingleChoice && text.Contains(',', StringComparison.Ordinal)) return null;
        if (CanConvert(text, type)) return text;
        var whole = ReadWhole(text)?.ToString(CultureInfo.InvariantCulture);
        var isInteger = plain == typeof(int) || plain == typeof(long);
        return isInteger && whole is not null && CanConvert(whole, type) ? whole : null;
    }

    /// <summary>Returns a whole number, or null if it is none.</summary>
    internal static long? ReadWhole(string? text)
    {
        // No exponent, and no separator of thousands: '1.000' is a thousand in many countries.
        var parts = text?.Trim().Split('.');
        if (parts is not ([_] or [_, "0" or "00"])) return null;
        return long.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>Returns a member of an enum, or its first member, <c>Unknown</c>.</summary>
    internal static TEnum ReadChoice<TEnum>(string text)
        where TEnum : struct, Enum
        => Normalize(text, typeof(TEnum)) is { } word ? Enum.Parse<TEnum>(word, ignoreCase: true) : default;

    /// <summary>Returns a sentence that says which values a type has.</summary>
    internal static string Allowed(Type type)
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        if (plain == typeof(bool)) return "Use true or false.";
        if (plain.IsEnum) return $"Use one of these: {string.Join(", ", Enum.GetNames(plain).Where(name => name != "Unknown"))}.";
        return plain.IsPrimitive || plain == typeof(decimal) ? "Use a number." : $"Use a value of the type {plain.Name}.";
    }

    private static bool CanConvert(string text, Type type)
    {
        try
        {
            if (type == typeof(byte[])) Convert.FromBase64String(text);
            else TypeDescriptor.GetConverter(type).ConvertFromInvariantString(text);
            return true;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or OverflowException or NotSupportedException)
        {
            return false;
        }
    }
}
