using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>Jobs have an engine of their own.</summary>
public sealed class JobLayeringTests
{
    [Fact]
    public void No_file_of_the_sagas_mentions_jobs()
        => AssertNoneContains(path => Repository.Under(path, "src") && Repository.InFolder(path, "Sagas"), "job");

    [Theory]
    [InlineData("src/Actors.Runtime/Jobs")]
    [InlineData("src/Actors.Client/Jobs")]
    public void Jobs_wait_on_an_injected_clock(string folder)
        => AssertNoneContains(path => Repository.Under(path, folder), "TimeProvider.System");

    private static void AssertNoneContains(Func<string, bool> isChecked, string text)
    {
        List<string> files = [.. Repository.Files("*").Where(isChecked)];
        var guilty = files.FindAll(path => File.ReadAllText(path).Contains(text, StringComparison.OrdinalIgnoreCase));

        Assert.NotEmpty(files);
        Assert.True(guilty.Count == 0, $"These files contain '{text}':\n{string.Join('\n', guilty.Select(Repository.Relative))}");
    }
}
