using System.Buffers.Text;
using System.Text;
using Actors.Storage;
using Actors.Tests.Input;

namespace Actors.Tests.Feed;

public sealed class FeedCursorFuzzTests
{
    private static readonly string[] Samples = ["1", "1;a1b2.7.9.4294967295;c3.0.0.1", "1;7.9;0.0"];
    private static readonly string[] Pieces = [";", ".", "0", "-", "#", "9223372036854775808", " ", "=", "%", "\0", "é", "_", "A", "\n"];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Any_text_is_a_cursor_that_can_be_written_again_or_none(bool damagesEncoded)
    {
        var fuzz = new Fuzz(35);
        return Fuzz.CheckAsync(20_000, Create, text =>
        {
            if (FeedCursor.TryParse(text) is not { } cursor) return;
            Assert.Equal(cursor.Positions, FeedCursor.TryParse(cursor.ToString())?.Positions);
        });

        string Create() => damagesEncoded ? fuzz.Damage(Encode(fuzz.One(Samples)), Pieces) : Encode(fuzz.Damage(fuzz.One(Samples), Pieces));
    }

    private static string Encode(string text) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text));
}
