using System.Text;

namespace Actors.Upgrades;

/// <summary>The kebab case of 0.1.0, in which every capital begins a word: <c>SendSMS</c> is <c>send-s-m-s</c>.</summary>
internal static class LegacyNames
{
    internal static string Kebab(string name)
    {
        var text = new StringBuilder();
        foreach (var character in name)
        {
            if (char.IsAsciiLetterUpper(character) && text.Length > 0) text.Append('-');
            text.Append(char.ToLowerInvariant(character));
        }

        return text.ToString();
    }
}
