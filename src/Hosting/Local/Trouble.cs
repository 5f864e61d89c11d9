namespace Keelson.Hosting.Local;

/// <summary>A setting that has no effect, or background work that fails.</summary>
/// <param name="Topic">What it is about, in at most 13 characters, such as "images".</param>
/// <param name="Text">What is wrong, with its cause.</param>
/// <param name="Advice">The next thing to do.</param>
internal sealed record Trouble(string Topic, string Text, string Advice);
