using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Reflection;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>
/// Removes non-public members from a library's XML documentation, since the compiler writes out every comment.
/// </summary>
public sealed class KeepPublicDocumentation : Microsoft.Build.Utilities.Task
{
    private const BindingFlags Own = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>The library's path.</summary>
    [Required]
    public string Library { get; set; }

    /// <summary>What the library was compiled against.</summary>
    [Required]
    public ITaskItem[] References { get; set; }

    public override bool Execute()
    {
        string documentation = Path.ChangeExtension(Library, ".xml");
        XDocument text = XDocument.Load(documentation, LoadOptions.PreserveWhitespace);
        HashSet<string> names = ReadPublicNames();
        text.Descendants("member").Where(member => !names.Contains(member.Attribute("name").Value)).Remove();
        text.Save(documentation);
        return !Log.HasLoggedErrors;
    }

    /// <summary>
    /// Reads the library's metadata without running it. MSBuild has the class for that; .NET Standard does not.
    /// </summary>
    private HashSet<string> ReadPublicNames()
    {
        Assembly reader = Assembly.Load("System.Reflection.MetadataLoadContext");
        object resolver = Activator.CreateInstance(
            reader.GetType("System.Reflection.PathAssemblyResolver"),
            References.Select(each => each.ItemSpec).Append(Library).ToList());
        var context = (IDisposable)Activator.CreateInstance(
            reader.GetType("System.Reflection.MetadataLoadContext"), resolver, null);
        using (context)
        {
            MethodInfo load = context.GetType().GetMethod("LoadFromAssemblyPath");
            var library = (Assembly)load.Invoke(context, new object[] { Path.GetFullPath(Library) });
            return new HashSet<string>(library.GetExportedTypes().SelectMany(
                type => type.GetMembers(Own).Select(NameOf).Append("T:" + NameOf(type))));
        }
    }

    /// <summary>As the compiler names it in the documentation; null for what is not public.</summary>
    private static string NameOf(MemberInfo member)
    {
        string name = $"{NameOf(member.DeclaringType)}.{member.Name.Replace('.', '#')}";
        switch (member)
        {
            case MethodBase method when IsPublic(method):
                string arity = method.IsGenericMethod ? $"``{method.GetGenericArguments().Length}" : "";
                string result = method.Name == "op_Implicit" || method.Name == "op_Explicit"
                    ? $"~{TypeNameOf(((MethodInfo)method).ReturnType)}"
                    : "";
                return $"M:{name}{arity}{NameOf(method.GetParameters())}{result}";
            case PropertyInfo property when property.GetAccessors(nonPublic: true).Any(IsPublic):
                return $"P:{name}{NameOf(property.GetIndexParameters())}";
            case FieldInfo field when field.IsPublic || field.IsFamily || field.IsFamilyOrAssembly:
                return $"F:{name}";
            case EventInfo happening when IsPublic(happening.AddMethod):
                return $"E:{name}";
            default:
                return null;
        }
    }

    private static bool IsPublic(MethodBase method) =>
        method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly;

    private static string NameOf(Type type) => type.FullName.Replace('+', '.');

    private static string NameOf(ParameterInfo[] parameters) => parameters.Length == 0
        ? ""
        : $"({string.Join(",", parameters.Select(each => TypeNameOf(each.ParameterType)))})";

    private static string TypeNameOf(Type type)
    {
        if (type.HasElementType)
        {
            string suffix = type.IsByRef ? "@" : type.IsPointer ? "*" : "[]";
            return TypeNameOf(type.GetElementType()) + suffix;
        }

        if (type.IsGenericParameter)
        {
            return (type.DeclaringMethod == null ? "`" : "``") + type.GenericParameterPosition;
        }

        string outer = type.IsNested ? TypeNameOf(type.DeclaringType) : type.Namespace;
        string arguments = type.IsGenericType && type.Name.Contains("`")
            ? $"{{{string.Join(",", type.GetGenericArguments().Select(TypeNameOf))}}}"
            : "";
        return $"{outer}.{type.Name.Split('`')[0]}{arguments}";
    }
}
