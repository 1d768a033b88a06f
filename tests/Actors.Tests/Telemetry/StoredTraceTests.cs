using Actors.Records;
using CsCheck;

namespace Actors.Tests.Telemetry;

public sealed class StoredTraceTests
{
    private const string Trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    private static readonly string[] Texts = ["{}", "1", "\"a \"", "{} \t"];

    [Fact]
    public void The_data_and_the_trace_are_read_as_they_were_written()
        => Gen.Select(Gen.Guid, Gen.ULong[1, ulong.MaxValue], Gen.Int[0, Texts.Length - 1]).Sample((trace, span, text) =>
        {
            var json = Texts[text];
            var parent = $"00-1{trace.ToString("N")[1..]}-{span:x16}-01";
            Assert.Equal((json, parent), StoredTrace.Split(StoredTrace.Append(json, parent)));
        });

    [Fact]
    public void The_stored_form_is_a_space_or_a_tab_for_each_bit()
    {
        var stored = StoredTrace.Append("{}", "00-80000000000000000000000000000000-0000000000000001-01");

        Assert.Equal($"{{}}\t{new string(' ', 190)}\t", stored);
    }

    // A silo of an earlier release makes commands and starts from the stored text. Their repeats must be recognized by any other.
    [Fact]
    public void A_request_has_the_same_hash_with_the_stored_text()
    {
        const string Json = """{"number":1}""";

        Assert.Equal(RequestIdentity.HashOf("append", Json), RequestIdentity.HashOf("append", StoredTrace.Append(Json, Trace)));
    }

    [Theory]
    [InlineData(' ')]
    [InlineData('\n')]
    public void Other_white_space_is_no_trace(char padding)
    {
        var stored = "{}".PadRight(500, padding);

        Assert.Equal((stored, null), StoredTrace.Split(stored));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("|not.w3c.")]
    public void Without_a_valid_trace_the_data_is_stored_alone(string? trace) => Assert.Equal("{}", StoredTrace.Append("{}", trace));
}
