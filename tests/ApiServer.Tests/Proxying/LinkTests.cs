using System.Buffers;
using System.Text;
using Keelson.ApiServer.Transport;

namespace Keelson.ApiServer.Tests.Proxying;

/// <summary>Goal: a page's references to its own server lead through the proxy, and nothing else changes.</summary>
public sealed class LinkTests
{
    private static readonly ProxyLinks Links = new("/p", "localhost:8001", ["10.0.0.1:80"]);

    [TestCase("/", "/p/")]
    [TestCase("/a/?b=/c#d", "/p/a/?b=/c#d")]
    [TestCase("/p/a", "/p/a")]
    [TestCase("a/b", "a/b")]
    [TestCase("", "")]
    [TestCase("http://10.0.0.1:80/a", "/p/a")]
    [TestCase("//10.0.0.1:80/a", "/p/a")]
    [TestCase("http://localhost:8001/a", "http://localhost:8001/p/a")]
    [TestCase("http://localhost:8001", "http://localhost:8001")]
    [TestCase("https://example.org/a", "https://example.org/a")]
    [TestCase("//example.org/a", "//example.org/a")]
    public void Reference(string link, string expected) => Assert.That(Links.Rewrite(link), Is.EqualTo(expected));

    /// <summary>A star stands where the prefix belongs.</summary>
    [TestCase("""<a href="*/a">/b</a><A class=x HREF = '*/c?d&amp;e'><img src=*/f alt=/g><img src=*/h>""")]
    [TestCase("""<!DOCTYPE html><p title="<a href='/a'>" href="/b">1 < 2 <<a download href="*/ü"/>""")]
    [TestCase("""<!-- > <a href="/a"> ---><a href="*/b"><a href=""><a data-href="/c" href="d&e">""")]
    [TestCase("""<script src="*/a">s = '<a href="/b">'<</SCRIPT><form action="*/c"><a href="/unfinished""")]
    public void Page_InPiecesOfAnySize(string marked)
    {
        string page = marked.Replace("*", "", StringComparison.Ordinal);
        string expected = marked.Replace("*", "/p", StringComparison.Ordinal)
            .Replace("ü", "&#252;", StringComparison.Ordinal);
        Assert.That(Enumerable.Range(1, page.Length).Select(size => Rewrite(page, size)), Is.All.EqualTo(expected));
    }

    [Test]
    public void EndlessValue_IsNotHeldBack()
    {
        byte[] page = Encoding.UTF8.GetBytes($"<img src=\"/{new string('a', 100_000)}");
        var output = new ArrayBufferWriter<byte>();
        new HtmlLinks(Links.Rewrite).Write(page, output);
        Assert.That(output.WrittenSpan.SequenceEqual(page), Is.True);
    }

    private static string Rewrite(string page, int size)
    {
        var links = new HtmlLinks(Links.Rewrite);
        var output = new ArrayBufferWriter<byte>();
        foreach (byte[] piece in Encoding.UTF8.GetBytes(page).Chunk(size))
        {
            links.Write(piece, output);
        }

        links.Finish(output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
