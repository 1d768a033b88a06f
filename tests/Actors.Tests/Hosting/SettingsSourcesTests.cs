using System.Text;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Hosting;

/// <summary>appsettings.json as people and editors save it.</summary>
public sealed class SettingsSourcesTests : IDisposable
{
    private const string Valid = """{ "Actors": { "ClusterId": "Müller", /* why */ }, }""";

    private readonly TempFolder _folder = new();

    private string SettingsFile => _folder.Combine("appsettings.json");

    private WebApplicationOptions Start => new() { ContentRootPath = _folder.Path, Args = ["--hostBuilder:reloadConfigOnChange=false"] };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_file_with_a_byte_order_mark_is_read(string encoding)
    {
        File.WriteAllText(SettingsFile, Valid, Encoding.GetEncoding(encoding));
        Assert.True(ActorsApplication.TryCreateBuilder(Start, out var builder));
        Assert.Equal("Müller", builder.Configuration["Actors:ClusterId"]);
    }

    [Theory]
    [InlineData("", "line 1")]
    [InlineData("{\n\"Actors\": {\n\"Data\": \"C:\\data\" } }", "line 3")]
    [InlineData("{ \"Key\": tcanary }", "line 1")]
    [InlineData("{\0}\0", "UTF-8")]
    [InlineData("[]", "must be an object")]
    [InlineData("{ \"Key\": 1, \"key\": 2 }", "duplicate key")]
    public void A_syntax_error_is_one_line_with_the_file_and_without_its_content(string text, string cause)
    {
        File.WriteAllText(SettingsFile, text);
        Assert.False(ActorsApplication.TryCreateBuilder(Start, out _));
        var line = SettingsSources.Explain(Assert.ThrowsAny<Exception>(() => WebApplication.CreateBuilder(Start)))!;
        Assert.Contains(SettingsFile, line, StringComparison.Ordinal);
        Assert.Contains(cause, line, StringComparison.Ordinal);
        Assert.DoesNotMatch("\n|canary", line);
    }

    [Fact]
    public void An_invalid_argument_is_no_unhandled_exception()
        => Assert.False(ActorsApplication.TryCreateBuilder(new() { ContentRootPath = _folder.Path, Args = ["-Actors:Data=data"] }, out _));

    [Theory]
    [InlineData(Valid, "{}", true)]
    [InlineData(Valid, Valid, false)]
    [InlineData("""{ "Logging": { "LogLevel": { "Actors": "Debug" } } }""", "{}", false)]
    public async Task Settings_in_the_working_directory_are_refused_unless_they_are_a_copy(string text, string read, bool isRefused)
    {
        var working = Directory.CreateDirectory(_folder.Combine("working")).FullName;
        File.WriteAllText(SettingsFile, read);
        File.WriteAllText(Path.Combine(working, "appsettings.json"), text);
        var builder = WebApplication.CreateBuilder(Start);
        SettingsSources.RefuseUnreadFile(builder, working);
        await using var application = builder.Build();
        var refusal = Record.Exception(() => application.Services.GetService<StartGate>()?.Check());
        Assert.Equal(isRefused, refusal?.Message.Contains("is not read", StringComparison.Ordinal) is true);
    }
}
